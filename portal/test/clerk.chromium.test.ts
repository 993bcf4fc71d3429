// @module-tag slow
// @module-tag extended
// @module-tag chained
import { afterAll, afterEach, beforeAll, beforeEach, describe } from 'vitest';
import { avoidMidnight } from '../../test/services/runner/midnight.ts';
import { chromiumMissing } from '../../test/services/servers/chromium.ts';
import { approvalTests } from './chromium/approval.ts';
import { clauseCaseTests } from './chromium/clause-cases.ts';
import { closeFixture, closePage, openFixture, openPage } from './chromium/fixture.ts';
import { oneScreenTests } from './chromium/one-screen.ts';
import { paperTests } from './chromium/papers.ts';
import { personRowTests } from './chromium/person-row.ts';
import { weekTests } from './chromium/week.ts';

const missing = chromiumMissing();

describe.skipIf(missing !== undefined)(
  `a clerk in Chromium${missing ? `: left out, ${missing}` : ''}`,
  () => {
    beforeAll(openFixture);
    afterAll(closeFixture);
    beforeEach(avoidMidnight);
    beforeEach(openPage);
    afterEach(closePage);
    // First, because it counts the companies of its people and the team's work.
    describe('a week', { tags: ['long'] }, weekTests);
    paperTests();
    approvalTests();
    describe('one line at a time', oneScreenTests);
    personRowTests();
    clauseCaseTests();
  },
);
