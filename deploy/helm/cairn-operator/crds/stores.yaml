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
              description: The desired state.
              type: object
              required: [image]
              x-kubernetes-validations:
                - rule: >-
                    has(self.storageClass) == has(oldSelf.storageClass) && (!has(self.storageClass) || self.storageClass == oldSelf.storageClass)
                  fieldPath: .storageClass
                  message: This field is immutable.
                - rule: >-
                    has(self.stateSize) == has(oldSelf.stateSize) &&
                    (!has(self.stateSize) || self.stateSize == oldSelf.stateSize)
                  fieldPath: .stateSize
                  message: This field is immutable.
                - rule: >-
                    has(self.stateStorageClass) == has(oldSelf.stateStorageClass) &&
                    (!has(self.stateStorageClass) || self.stateStorageClass == oldSelf.stateStorageClass)
                  fieldPath: .stateStorageClass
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
                  x-kubernetes-int-or-string: true
                  minimum: 1
                  pattern: '^[+]?(0*[1-9][0-9]*([.][0-9]*)?|0*[.]0*[1-9][0-9]*)([KMGTPE]i|[kMGTPE]|[eE][+]?[0-9]+)?$'
                  default: 100Gi
                  x-kubernetes-validations:
                    - {rule: self == oldSelf, message: This field is immutable. Expand the PersistentVolumeClaims instead.}
                storageClass:
                  description: >-
                    The storage class of the volumes. It defaults to that of the cluster, and cannot be changed.
                  type: string
                  maxLength: 253
                  pattern: "^[a-z0-9][a-z0-9.-]*$"
                stateSize:
                  description: >-
                    The size of each node's volume for its own state. It defaults to 1Gi, and cannot be changed. Set it
                    if the storage class has a larger minimum.
                  x-kubernetes-int-or-string: true
                  minimum: 1
                  pattern: '^[+]?(0*[1-9][0-9]*([.][0-9]*)?|0*[.]0*[1-9][0-9]*)([KMGTPE]i|[kMGTPE]|[eE][+]?[0-9]+)?$'
                stateStorageClass:
                  description: >-
                    The storage class of the volumes for state. It defaults to storageClass, and cannot be changed. Set
                    it if that class provides whole disks.
                  type: string
                  maxLength: 253
                  pattern: "^[a-z0-9][a-z0-9.-]*$"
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
                  description: The compute resources of each node.
                  type: object
                  default: {requests: {cpu: 250m}, limits: {memory: 2Gi}}
                  properties:
                    # No type of a schema covers both 0.5 and 500m, so the operator checks these quantities.
                    requests:
                      description: The quantities that each node requests, such as 0.5 for cpu.
                      type: object
                      additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                    limits:
                      description: >-
                        The limits of each node, which sizes itself from the memory limit. That limit defaults to 2Gi,
                        or to the requested memory if that is more.
                      type: object
                      additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                shareMachines: {type: boolean, description: Whether several nodes may run on one machine.}
                nodeSelector:
                  description: The labels that a machine must have to run a node.
                  type: object
                  additionalProperties: {type: string}
                nodeAffinity:
                  description: The machines on which nodes may run, as in the affinity of a pod.
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                tolerations:
                  description: The taints that the pods tolerate.
                  type: array
                  items: {type: object, x-kubernetes-preserve-unknown-fields: true}
                topologySpreadConstraints:
                  description: Replaces the default, which spreads the pods over zones where possible.
                  type: array
                  items: {type: object, x-kubernetes-preserve-unknown-fields: true}
                imagePullPolicy:
                  description: When the image is pulled.
                  type: string
                  enum: [Always, IfNotPresent, Never]
                priorityClassName: {type: string, description: The priority class of the pods.}
                podLabels:
                  description: Additional labels of the pods.
                  type: object
                  additionalProperties: {type: string}
                podAnnotations:
                  description: Additional annotations of the pods.
                  type: object
                  additionalProperties: {type: string}
                podSecurityContext:
                  description: >-
                    Replaces the default user, group and volume group, which are 10001. An empty object leaves them to a
                    platform such as OpenShift.
                  type: object
                  properties:
                    runAsNonRoot:
                      description: A node never runs as root, so this can only be true.
                      type: boolean
                      enum: [true]
                    runAsUser: {type: integer, minimum: 1, description: The user ID of the nodes.}
                    runAsGroup: {type: integer, minimum: 0, description: The group ID of the nodes.}
                    fsGroup: {type: integer, minimum: 0, description: The group that owns the volumes.}
                    fsGroupChangePolicy:
                      description: When the volumes are given to that group. The default is OnRootMismatch.
                      type: string
                      enum: [OnRootMismatch, Always]
                    supplementalGroups:
                      description: Additional groups of the nodes.
                      type: array
                      items: {type: integer, minimum: 0}
                    seccompProfile:
                      description: The filter for system calls. The default is that of the container runtime.
                      type: object
                      required: [type]
                      properties:
                        type:
                          description: Where the profile comes from.
                          type: string
                          enum: [RuntimeDefault, Localhost]
                        localhostProfile: {type: string, description: The file of a Localhost profile.}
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
                serviceAccounts:
                  description: >-
                    Allows ServiceAccountRoles. To fetch the cluster's signing keys, the nodes get the token of the
                    namespace's default service account. A change restarts them one at a time.
                  type: object
                  required: [audience]
                  properties:
                    audience:
                      description: The audience that tokens must have. Use a different one for each store.
                      type: string
                      pattern: "^[A-Za-z0-9._:/-]{1,253}$"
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
                endpoint: {type: string, description: The URL of the S3 API.}
                credentialsSecret: {type: string, description: The Secret with the root credential.}
                caSecret: {type: string, description: The Secret whose ca.crt verifies the store's certificate.}
                region: {type: string, description: The region that clients must sign requests for.}
                readyNodes: {type: integer, description: The number of nodes whose pods are ready.}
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
