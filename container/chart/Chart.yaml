apiVersion: v2
name: nasgate
description: ReadWriteMany volumes over NFS and SMB that survive a dead machine
type: application
version: 0.11.0
appVersion: 0.11.0
kubeVersion: ">=1.27.0-0"
keywords: [storage, nfs, smb, csi]
annotations:
  licenses: Apache-2.0
