import { expect, it } from 'vitest';
import { service } from '../testing/meshObjects.js';
import { placeOf, placesIn, slicesOf } from './endpointSlices.js';

const target = { address: '10.0.0.1', port: 8080, servicePort: { name: 'http', port: 80 }, nodeName: 'eu-1' };
const [slice] = slicesOf(service('app=api'), [target]);

it('finds in its own slices where calls go', () => expect([...placesIn([slice!])]).toEqual([placeOf(target)]));

it('does not multiply the ports and addresses of one that somebody else has labelled so', () => {
  const ports = [slice!.ports![0]!, { name: 'other', port: 1, protocol: 'TCP' as const }];
  const endpoints = [{ ...slice!.endpoints![0]!, addresses: ['10.0.0.1', '10.0.0.2'] }];
  expect([...placesIn([{ ...slice!, ports }, { ...slice!, endpoints }])]).toEqual([placeOf(target)]);
});
