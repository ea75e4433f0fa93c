import { expect, it } from 'vitest';
import { report } from './report.js';

it('counts a change that would be refused as a failure in JUnit, though no pod is', () => {
  expect(report([], 'junit', ['BisoPolicy "p" is required by an agreement'])).toMatch(/<testsuites tests="1" failures="1">.*<failure type="RefusedChange" message="BisoPolicy &quot;p&quot; is required/s);
});
