apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: vicinalclusters.vicinal.io
spec:
  group: vicinal.io
  scope: Namespaced
  names:
    kind: VicinalCluster
    singular: vicinalcluster
    plural: vicinalclusters
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - {name: Nodes, type: integer, jsonPath: .spec.nodes}
        - {name: Ready, type: integer, jsonPath: .status.readyNodes}
        - {name: State, type: string, jsonPath: ".status.conditions[0].reason"}
        - {name: Message, type: string, jsonPath: ".status.conditions[0].message"}
      schema:
        openAPIV3Schema:
          type: object
          description: A Vicinal cluster that the operator scales and upgrades.
          required: [spec]
          properties:
            spec:
              type: object
              required: [nodes, peerDomain, statefulSet]
              properties:
                nodes:
                  type: integer
                  minimum: 3
                  maximum: 99
                peerDomain:
                  type: string
                  description: The DNS name of the headless service.
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: peerDomain cannot change
                volumes:
                  type: string
                  description: Stands for the claim template, which a StatefulSet cannot change.
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: storage and encryption cannot change
                statefulSet:
                  type: object
                  description: A StatefulSet's spec. The operator sets replicas and updateStrategy.
                  x-kubernetes-preserve-unknown-fields: true
            status:
              type: object
              # Tells tools that wait that the operator has yet to see a new resource.
              default: {observedGeneration: 0}
              properties:
                observedGeneration: {type: integer}
                readyNodes: {type: integer}
                conditions:
                  type: array
                  default: []
                  items:
                    type: object
                    required: [type, status]
                    properties:
                      type: {type: string}
                      status: {type: string}
                      reason: {type: string}
                      message: {type: string}
                      observedGeneration: {type: integer}
                      lastTransitionTime: {type: string, format: date-time}
