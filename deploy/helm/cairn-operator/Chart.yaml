apiVersion: v2
name: cairn-operator
description: Manages Cairn stores, buckets and access keys as Kubernetes resources
type: application
version: 0.5.0
appVersion: 0.5.0
