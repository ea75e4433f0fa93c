import { describe, expect, it } from 'vitest';
import { service } from '../testing/meshObjects.js';
import { askedOf } from './askedOf.js';

describe('a Service that asks the chain to share its calls', () => {
  it.each<[string, ReturnType<typeof service>, ReturnType<typeof askedOf>]>([
    ['nothing', service(undefined), undefined],
    ['one label', service('app=api'), { pods: { app: 'api' } }],
    ['two labels, one empty', service('app.kubernetes.io/name=api, canary='), { pods: { 'app.kubernetes.io/name': 'api', canary: '' } }],
    ['what agents announced', service('ledger'), { ledger: true }],
  ])('asks for %s', (_name, object, asked) => expect(askedOf(object)).toEqual(asked));

  it.each<[string, ReturnType<typeof service>, string, string]>([
    ['no selector at all', service(''), 'BadSelector', 'metadata.annotations[enc.metanode.io/endpoints] is "": give the labels of its pods, as app=api'],
    ['what a Service cannot select by', service('app in (api)'), 'BadSelector', '"app in (api)"'],
    ['a label that is none', service('app=a b'), 'BadSelector', '"app=a b"'],
    ['a selector of Kubernetes too', service('app=api', undefined, { selector: { app: 'api' } }), 'TwoSelectors', 'spec.selector is set'],
    ['too many labels', service(Array.from({ length: 129 }, (_, index) => `l${index}=a`).join(',')), 'BadSelector', 'more than 128 labels'],
    ['too many ports', service('app=api', Array.from({ length: 257 }, (_, index) => ({ port: index + 1 }))), 'TooMany', 'has 257 ports'],
    ['the name of another’s slice', { ...service('app=api'), metadata: { ...service('app=api').metadata, name: 'api-enc-ipv4-x' } }, 'BadName', 'give it another name'],
    ['no ports', service('app=api', []), 'BadPort', 'spec.ports is empty'],
  ])('is told of %s', (_name, object, code, message) => {
    expect(askedOf(object)).toEqual({ fault: { code, message: expect.stringContaining(message) as string } });
  });
});
