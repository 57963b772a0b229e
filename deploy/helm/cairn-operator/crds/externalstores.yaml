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
              description: The desired state.
              type: object
              required: [endpoint, credentialsSecret]
              properties:
                endpoint: {type: string, description: The URL of the S3 API.}
                region:
                  description: The region that clients must sign requests for.
                  type: string
                  minLength: 1
                  default: us-east-1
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
                serviceAccounts:
                  description: >-
                    Allows ServiceAccountRoles. The store must have this Kubernetes cluster as an OpenID provider,
                    with the audience as its client ID.
                  type: object
                  required: [audience]
                  properties:
                    audience:
                      description: The audience that tokens must have. Use a different one for each store.
                      type: string
                      pattern: "^[A-Za-z0-9._:/-]{1,253}$"
                    provider:
                      description: The name of that provider in the store. The names of the roles begin with it.
                      type: string
                      pattern: "^[a-z0-9_-]{1,23}$"
                      default: kubernetes
                access:
                  description: What namespaces may do. In the lists, {namespace} stands for the namespace, and a final * for any text.
                  type: array
                  items:
                    type: object
                    required: [namespaces]
                    properties:
                      namespaces:
                        description: The namespaces to which this rule applies.
                        type: array
                        items: {type: string, pattern: "^[^*]*[*]?$"}
                      create:
                        description: The buckets that the namespaces may create.
                        type: array
                        items: {type: string, pattern: "^[^*]*[*]?$"}
                      adopt:
                        description: >-
                          The existing buckets that the namespaces may take over. A bucket that another namespace owned
                          must be listed by its exact name.
                        type: array
                        items: {type: string, pattern: "^[^*]*[*]?$"}
                      notificationTargets:
                        description: The ARNs of the targets to which buckets may send events.
                        type: array
                        items: {type: string, pattern: "^[^*]*[*]?$"}
                      replicationTargets:
                        description: The URLs of the buckets to which buckets may replicate.
                        type: array
                        items: {type: string, pattern: "^[^*]*[*]?$"}
                      allowPublic:
                        description: >-
                          Allows the settings anonymous, acl, ownership and website, and Allow statements in policy.
                        type: boolean
                      allowObjectLock:
                        description: Allows the setting objectLock, which can keep even root from freeing the space.
                        type: boolean
                      maxQuota:
                        description: >-
                          The default and the largest quota of each bucket, such as 500Gi. As in a bucket's quota, k, M,
                          G and T after a whole number are binary units.
                        x-kubernetes-int-or-string: true
                        minimum: 1
                        pattern:
                          '^[+]?(0*[1-9][0-9]*([.][0-9]*)?|0*[.]0*[1-9][0-9]*)([KMGTPE]i|[kMGTPE]|[eE][+]?[0-9]+)?$|^[1-9][0-9]*[KMGT]iB$'
            status:
              description: The state that the operator last observed.
              type: object
              properties:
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
