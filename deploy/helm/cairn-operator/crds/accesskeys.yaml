apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: accesskeys.cairn.storage
spec:
  group: cairn.storage
  scope: Namespaced
  names: {kind: AccessKey, plural: accesskeys, categories: [cairn]}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - {name: Key, type: string, jsonPath: .status.accessKeyId}
        - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
        - {name: Reason, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].reason'}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          description: An access key for some buckets, which the operator keeps in a Secret.
          type: object
          required: [spec]
          properties:
            metadata:
              type: object
              properties:
                name: {type: string, maxLength: 63}
            spec:
              type: object
              required: [store, buckets]
              x-kubernetes-validations:
                - rule: self.store == oldSelf.store
                  message: store cannot be changed. Create another resource.
                - rule: "has(self.secretName) ? has(oldSelf.secretName) && self.secretName == oldSelf.secretName : !has(oldSelf.secretName)"
                  message: secretName cannot be changed. Create another resource.
              properties:
                store:
                  description: The store. Its namespace defaults to that of this resource.
                  type: object
                  required: [name]
                  properties:
                    kind: {type: string, enum: [Store, ExternalStore], default: Store}
                    namespace: {type: string, maxLength: 63, pattern: "^[a-z0-9-]+$"}
                    name: {type: string, maxLength: 253, pattern: "^[a-z0-9][a-z0-9.-]*$"}
                secretName:
                  description: The Secret to create. It defaults to the name of this resource.
                  type: string
                  maxLength: 253
                  pattern: "^[a-z0-9][a-z0-9.-]*$"
                buckets:
                  description: The Bucket resources to access. Their namespace defaults to that of this resource.
                  type: array
                  minItems: 1
                  # More entries could exceed the size limit of a policy.
                  maxItems: 10
                  items:
                    type: object
                    required: [name, access]
                    properties:
                      name: {type: string, maxLength: 253, pattern: "^[a-z0-9][a-z0-9.-]*$"}
                      namespace: {type: string, maxLength: 63, pattern: "^[a-z0-9-]+$"}
                      access: {type: string, enum: [ReadOnly, WriteOnly, ReadWrite]}
                      prefix: {type: string, maxLength: 128, description: Limits the access to object keys that begin with this text.}
                rotation:
                  type: object
                  properties:
                    every: {type: string, description: "The age at which the key is replaced, such as 30d."}
                    overlap: {type: string, description: How long a replaced key keeps working. The default is 24h.}
                    revision: {type: integer, minimum: 0, maximum: 9999999999, description: Change this number to replace the key at once.}
            status:
              type: object
              properties:
                accessKeyId: {type: string}
                issuedAt: {type: string, format: date-time}
                previousKeyExpiresAt: {type: string, format: date-time}
                observedGeneration: {type: integer}
                conditions:
                  type: array
                  items:
                    type: object
                    required: [type, status, reason, message, observedGeneration, lastTransitionTime]
                    properties:
                      type: {type: string}
                      status: {type: string}
                      reason: {type: string}
                      message: {type: string}
                      observedGeneration: {type: integer}
                      lastTransitionTime: {type: string, format: date-time}
