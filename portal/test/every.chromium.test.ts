// @module-tag slow
// @module-tag extended
import { afterAll, afterEach, beforeAll, beforeEach, describe } from 'vitest';
import { type MailSink, startMailSink } from '../../sandbox/mail.ts';
import { avoidMidnight } from '../../test/services/runner/midnight.ts';
import { chromiumMissing } from '../../test/services/servers/chromium.ts';
import { closeFixture, closePage, openInstallation, openPage } from './chromium/fixture.ts';
import { deskTests } from './every/desks.ts';
import { invalidValueTests } from './every/invalid-values.ts';
import { keptFilterTests } from './every/kept-filters.ts';
import { lostAnswerTests } from './every/lost-answers.ts';
import { secondWindowTests } from './every/second-windows.ts';

const missing = chromiumMissing();

describe.skipIf(missing !== undefined)(
  `every form and every desk, in Chromium${missing ? `: left out, ${missing}` : ''}`,
  () => {
    let mail: MailSink;
    beforeAll(async () => {
      mail = await startMailSink('127.0.0.1');
      await openInstallation({ MANDATES_FIRST: 'true', SMTP_URL: mail.url });
    });
    afterAll(async () => {
      await closeFixture();
      await mail.close();
    });
    beforeEach(avoidMidnight);
    beforeEach(openPage);
    afterEach(closePage);

    describe('a lost answer', lostAnswerTests);
    describe('a second window', secondWindowTests);
    describe('an invalid value', invalidValueTests);
    describe('Back and reload', keptFilterTests);
    describe('the desks', deskTests);
  },
);
