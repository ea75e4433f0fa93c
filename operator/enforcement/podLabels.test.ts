// Which of a running pod's labels count as if it had been admitted with them.
import { expect, it } from 'vitest';
import { LABELS } from '../../api/labels.js';
import type { Pod } from '../../kube/kubeObject.js';
import { placeLabels } from './podLabels.js';

it.each([
  ['its region and its zone', { [LABELS.region]: 'EU', [LABELS.zone]: 'eu-a' }],
  ['no zone where its node has none', { [LABELS.region]: 'EU' }],
])('its binding gives a pod %s, and no other label', (_, place) => {
  expect(placeLabels({ metadata: { labels: { app: 'web', ...place } } } as unknown as Pod)).toStrictEqual(place);
});
