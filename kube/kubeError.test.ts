// Pods are removed for what their tenant keeps from being written, and must not be for an API server that is unwell.
import { expect, it } from 'vitest';
import { isOfObject, KubeError } from './kubeError.js';

it.each<[number, string, boolean]>([
  [403, 'networkpolicies.networking.k8s.io "enc-cut" is forbidden: exceeded quota: none', true],
  [422, 'metadata.annotations: Too long', true],
  [500, 'etcdserver: request is too large', true],
  [500, 'error calling MarshalJSON for "x: etcdserver: leader changed"', true],
  [403, 'admission webhook "theirs" denied the request: pods "p" is forbidden: User "u" cannot patch', true],
  [500, 'etcdserver: leader changed', false],
  [500, 'rpc error: code = Unavailable desc = connection refused', false],
  [403, 'pods "p" is forbidden: User "system:serviceaccount:enc-system:enc-operator" cannot patch resource "pods"', false],
  [403, 'pods "p" is forbidden: not yet ready to handle request', false],
  [401, 'Unauthorized', false],
  [429, 'Too many requests', false],
  [503, 'apiserver is shutting down', false],
])('%i %s', (status, message, expected) => expect(isOfObject(KubeError.fromAnswer('PATCH /api/v1/p', status, JSON.stringify({ message })))).toBe(expected));
