apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: buckets.cairn.storage
spec:
  group: cairn.storage
  scope: Namespaced
  names: {kind: Bucket, plural: buckets, categories: [cairn]}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - {name: Bucket, type: string, jsonPath: .status.bucketName}
        - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
        - {name: Reason, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].reason'}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          description: A bucket and its settings.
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
              required: [store]
              x-kubernetes-validations:
                - rule: self.store == oldSelf.store
                  message: store cannot be changed. Create another resource.
                - rule: "has(self.bucketName) ? has(oldSelf.bucketName) && self.bucketName == oldSelf.bucketName : !has(oldSelf.bucketName)"
                  message: bucketName cannot be changed. Create another resource.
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
                bucketName:
                  description: The name in the store. It defaults to the name of this resource.
                  type: string
                  maxLength: 63
                  pattern: "^[a-z0-9][a-z0-9.-]+[a-z0-9]$"
                adopt: {type: boolean, description: Takes over a bucket that exists and replaces its settings.}
                deletionPolicy:
                  description: Whether deleting this resource also deletes an empty bucket. Objects are never deleted.
                  type: string
                  enum: [Retain, DeleteIfEmpty]
                  default: Retain
                settings:
                  description: The fields of a bucket in a file for cairn apply. Settings that are omitted are removed.
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                variablesSecret:
                  description: A Secret of this namespace that holds the variables to which the settings refer.
                  type: string
                  maxLength: 253
                  pattern: "^[a-z0-9][a-z0-9.-]*$"
                grants:
                  description: The access that AccessKeys and ServiceAccountRoles of other namespaces may have.
                  type: array
                  items:
                    type: object
                    required: [namespace, access]
                    properties:
                      namespace:
                        description: The namespace that gets the access.
                        type: string
                        maxLength: 63
                        pattern: "^[a-z0-9-]+$"
                      access:
                        description: The most that this namespace may do with the objects.
                        type: string
                        enum: [ReadOnly, WriteOnly, ReadWrite]
                      prefix: {type: string, maxLength: 128, description: Limits the access to object keys that begin with this text.}
            status:
              description: The state that the operator last observed.
              type: object
              properties:
                bucketName: {type: string, description: The name in the store.}
                bound: {type: boolean, description: Whether this resource owns the bucket.}
                appliedVersion:
                  description: The versions of the spec and of its Secret that were last applied.
                  type: string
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
