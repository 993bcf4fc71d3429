// @module-tag chained
import { afterAll, afterEach, beforeAll, beforeEach, describe } from 'vitest';
import { avoidMidnight } from '../../test/services/runner/midnight.ts';
import { chromiumMissing } from '../../test/services/servers/chromium.ts';
import { erasureTests } from './chromium/erasures.ts';
import { firstRunTests } from './chromium/first-run.ts';
import { closeFixture, closePage, openEmptyFixture, openEnglishPage } from './chromium/fixture.ts';
import { recordTests } from './chromium/records.ts';

const missing = chromiumMissing();

describe.skipIf(missing !== undefined)(
  `a new installation in Chromium${missing ? `: left out, ${missing}` : ''}`,
  () => {
    beforeAll(openEmptyFixture);
    afterAll(closeFixture);
    beforeEach(avoidMidnight);
    beforeEach(openEnglishPage);
    afterEach(closePage);
    firstRunTests();
    recordTests();
    erasureTests();
  },
);
