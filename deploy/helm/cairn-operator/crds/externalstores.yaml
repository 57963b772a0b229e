apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: externalstores.cairn.storage
spec:
  group: cairn.storage
  scope: Namespaced
  names: {kind: ExternalStore, plural: externalstores, categories: [cairn]}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - {name: Endpoint, type: string, jsonPath: .spec.endpoint}
        - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
        - {name: Reason, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].reason'}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          description: A Cairn store that the operator does not run.
          type: object
          required: [spec]
          properties:
            metadata:
              type: object
              properties:
                name: {type: string, maxLength: 63}
            spec:
              type: object
              required: [endpoint, credentialsSecret]
              properties:
                endpoint: {type: string, description: The URL of the S3 API.}
                region: {type: string, minLength: 1, default: us-east-1}
                credentialsSecret:
                  description: A Secret of this namespace with CAIRN_ROOT_USER and CAIRN_ROOT_PASSWORD.
                  type: string
                  maxLength: 253
                  pattern: "^[a-z0-9][a-z0-9.-]*$"
                caSecret:
                  description: A Secret of this namespace with the certificate authority in ca.crt.
                  type: string
                  maxLength: 253
                  pattern: "^[a-z0-9][a-z0-9.-]*$"
                access:
                  description: What namespaces may do. In the lists, {namespace} stands for the namespace, and a final * for any text.
                  type: array
                  items:
                    type: object
                    required: [namespaces]
                    properties:
                      namespaces: {type: array, items: {type: string, pattern: "^[^*]*[*]?$"}}
                      create: {type: array, items: {type: string, pattern: "^[^*]*[*]?$"}}
                      adopt: {type: array, items: {type: string, pattern: "^[^*]*[*]?$"}}
                      notificationTargets: {type: array, items: {type: string, pattern: "^[^*]*[*]?$"}}
                      replicationTargets: {type: array, items: {type: string, pattern: "^[^*]*[*]?$"}}
                      allowPublic: {type: boolean}
                      allowObjectLock: {type: boolean}
                      maxQuota: {type: string, pattern: "^[1-9][0-9]{0,5}[KMGT]iB$"}
            status:
              type: object
              properties:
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
