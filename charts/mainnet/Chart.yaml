apiVersion: v2
name: mainnet
description: Validators, operator and admission webhooks that let nothing be placed unless a Byzantine quorum agreed
type: application
version: 0.2.0
appVersion: 0.2.0
kubeVersion: '>=1.30.0-0'
home: https://enc.metanode.io
