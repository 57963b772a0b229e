apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: stores.cairn.storage
spec:
  group: cairn.storage
  scope: Namespaced
  names: {kind: Store, plural: stores, categories: [cairn]}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - {name: Nodes, type: integer, jsonPath: .status.readyNodes}
        - {name: Code, type: string, jsonPath: .status.erasureCode}
        - {name: Image, type: string, jsonPath: .status.current.image}
        - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
        - {name: Healthy, type: string, jsonPath: '.status.conditions[?(@.type=="Healthy")].status'}
        - {name: State, type: string, jsonPath: '.status.conditions[?(@.type=="UpToDate")].reason'}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          description: A Cairn cluster that the operator runs.
          type: object
          required: [spec]
          x-kubernetes-validations:
            - rule: >-
                self.spec.drivesPerNode >= oldSelf.spec.drivesPerNode ||
                (has(oldSelf.status) && has(oldSelf.status.drivesPerNode) &&
                self.spec.drivesPerNode >= oldSelf.status.drivesPerNode)
              fieldPath: .spec.drivesPerNode
              message: This field cannot be lower than status.drivesPerNode, because those drives hold data.
          properties:
            metadata:
              type: object
              properties:
                # The name is part of host names and labels, which are limited to 63 characters.
                name: {type: string, maxLength: 48, pattern: "^[a-z][a-z0-9-]*$"}
            spec:
              type: object
              required: [image]
              x-kubernetes-validations:
                - rule: >-
                    has(self.storageClass) == has(oldSelf.storageClass) && (!has(self.storageClass) || self.storageClass == oldSelf.storageClass)
                  fieldPath: .storageClass
                  message: This field is immutable.
                - rule: >-
                    has(self.tlsSecret) == has(oldSelf.tlsSecret) && (!has(self.tlsSecret) || self.tlsSecret == oldSelf.tlsSecret)
                  fieldPath: .tlsSecret
                  message: This field is immutable.
                - rule: >-
                    has(self.region) == has(oldSelf.region) && (!has(self.region) || self.region == oldSelf.region)
                  fieldPath: .region
                  message: This field is immutable.
              properties:
                image: {type: string, pattern: '^\S+$', description: The container image. A change is rolled out node by node.}
                nodes:
                  description: The number of nodes, which is either 1 or at least 4.
                  type: integer
                  minimum: 1
                  maximum: 64
                  default: 4
                  x-kubernetes-validations:
                    - rule: self == 1 || self >= 4
                      message: Specify 1 node, or at least 4, so that a cluster keeps serving while a node restarts.
                drivesPerNode:
                  description: The number of data volumes of each node. Raising it restarts the nodes one at a time.
                  type: integer
                  minimum: 1
                  maximum: 16
                  default: 4
                erasureCode:
                  description: >-
                    The erasure code, as data and parity shards (4+4) or as parity shards alone (EC:4). With auto, the
                    code follows the size of the store, and with keep, it stays as it is. Without this field, the code
                    follows the size unless a code has been named or kept before.
                  type: string
                  pattern: "^(auto|keep|[1-9][0-9]?[+](0|[1-9][0-9]?)|EC:(0|[1-9][0-9]?))$"
                driveSize:
                  description: The size of each data volume.
                  type: string
                  pattern: "^[1-9][0-9]{0,5}[GT]i?$"
                  default: 100Gi
                  x-kubernetes-validations:
                    - {rule: self == oldSelf, message: This field is immutable. Expand the PersistentVolumeClaims instead.}
                storageClass: {type: string, maxLength: 253, pattern: "^[a-z0-9][a-z0-9.-]*$"}
                region: {type: string, pattern: "^[a-z0-9-]{1,64}$", description: The region that clients must sign requests for.}
                tlsSecret:
                  description: A Secret with tls.crt, tls.key and optionally ca.crt. It needs the label cairn.storage/store.
                  type: string
                  maxLength: 253
                  pattern: "^[a-z0-9][a-z0-9.-]*$"
                environment:
                  description: Settings of the nodes, by variable name.
                  type: object
                  additionalProperties: {type: string}
                environmentSecret:
                  description: A Secret with confidential settings. It needs the label cairn.storage/store.
                  type: string
                  maxLength: 253
                  pattern: "^[a-z0-9][a-z0-9.-]*$"
                imagePullSecrets: {type: array, items: {type: string}, description: The names of Secrets for pulling the image.}
                resources:
                  type: object
                  default: {requests: {cpu: 250m}, limits: {memory: 2Gi}}
                  properties:
                    requests: &quantities
                      type: object
                      additionalProperties:
                        x-kubernetes-int-or-string: true
                        pattern: '^[0-9]{1,15}(\.[0-9]{1,3})?([mkMGT]|[KMGT]i)?$'
                    limits: *quantities
                shareMachines: {type: boolean, description: Whether several nodes may run on one machine.}
                nodeSelector: {type: object, additionalProperties: {type: string}}
                nodeAffinity: {type: object, x-kubernetes-preserve-unknown-fields: true}
                tolerations: {type: array, items: {type: object, x-kubernetes-preserve-unknown-fields: true}}
                restart: {type: string, description: Any change of this text restarts the nodes one at a time.}
                minReadySeconds:
                  description: How long a node must stay ready before the next one is restarted.
                  type: integer
                  minimum: 0
                  maximum: 86400
                  default: 30
                startTimeoutSeconds:
                  description: How long a node may take to become ready before the upgrade is rolled back.
                  type: integer
                  minimum: 10
                  maximum: 86400
                  default: 600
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
                endpoint: {type: string}
                credentialsSecret: {type: string}
                caSecret: {type: string}
                region: {type: string}
                readyNodes: {type: integer}
                drivesPerNode: {type: integer, description: The number of drives of each node that may hold data.}
                initialDrivesPerNode: {type: integer, description: The number of drives with which each node began.}
                erasureCode:
                  description: The erasure code, as data and parity shards. During a change, this is the old code.
                  type: string
                codeChange:
                  description: The change of the erasure code that is in progress.
                  type: object
                  properties:
                    from: {type: string, description: The old code.}
                    to: {type: string, description: The new code.}
                    stage: {type: string, description: "The stage: announced, encoding or joint."}
                    percent: {type: integer, description: How much of this stage is done.}
                    paused: {type: boolean, description: Whether an administrator has paused the change.}
                current:
                  description: The image and settings that last ran on all nodes. A rollback returns to them.
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                checkpoint: {type: object, x-kubernetes-preserve-unknown-fields: true, description: The operator's progress.}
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
