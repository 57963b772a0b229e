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
              description: The desired state.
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
                    kind:
                      description: The kind of the store's resource.
                      type: string
                      enum: [Store, ExternalStore]
                      default: Store
                    namespace:
                      description: The namespace of the store's resource.
                      type: string
                      maxLength: 63
                      pattern: "^[a-z0-9-]+$"
                    name:
                      description: The name of the store's resource.
                      type: string
                      maxLength: 253
                      pattern: "^[a-z0-9][a-z0-9.-]*$"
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
                      name:
                        description: The name of the Bucket resource.
                        type: string
                        maxLength: 253
                        pattern: "^[a-z0-9][a-z0-9.-]*$"
                      namespace:
                        description: The namespace of the Bucket. A Bucket of another namespace must grant the access.
                        type: string
                        maxLength: 63
                        pattern: "^[a-z0-9-]+$"
                      access:
                        description: What may be done with the objects. WriteOnly allows uploads, but no deletions.
                        type: string
                        enum: [ReadOnly, WriteOnly, ReadWrite]
                      prefix: {type: string, maxLength: 128, description: Limits the access to object keys that begin with this text.}
                rotation:
                  description: When the key is replaced.
                  type: object
                  properties:
                    every: {type: string, description: "The age at which the key is replaced, such as 30d."}
                    overlap: {type: string, description: How long a replaced key keeps working. The default is 24h.}
                    revision: {type: integer, minimum: 0, maximum: 9999999999, description: Change this number to replace the key at once.}
            status:
              description: The state that the operator last observed.
              type: object
              properties:
                accessKeyId: {type: string, description: The ID of the key in the Secret.}
                issuedAt: {type: string, format: date-time, description: When the key was created.}
                previousKeyExpiresAt:
                  description: When the replaced key stops working.
                  type: string
                  format: date-time
                observedGeneration: {type: integer, description: The generation of the spec that the operator had seen.}
                conditions:
                  description: The results of the last check. Ready means that the resource worked then.
                  type: array
                  items:
                    type: object
                    required: [type, status, reason, message, observedGeneration, lastTransitionTime]
                    properties:
                      type:
                        description: The name of the condition, such as Ready.
                        type: string
                      status:
                        description: Whether the condition holds, as True or False.
                        type: string
                      reason:
                        description: The cause, as one word for programs.
                        type: string
                      message:
                        description: The cause and any remedy, for people.
                        type: string
                      observedGeneration:
                        description: The generation of the spec that the operator had seen.
                        type: integer
                      lastTransitionTime: {type: string, format: date-time, description: When the status last changed.}
