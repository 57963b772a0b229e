apiVersion: v2
name: cairn
description: An S3-compatible, erasure-coded object store
type: application
version: 0.5.0
appVersion: 0.5.0
