// @module-tag slow
// @module-tag chained

import { afterAll, afterEach, beforeAll, beforeEach, describe } from 'vitest';
import { avoidMidnight } from '../../test/services/runner/midnight.ts';
import { chromiumMissing } from '../../test/services/servers/chromium.ts';
import { analystTests } from './chromium/analyst.ts';
import { companyTests } from './chromium/companies.ts';
import { customerTests } from './chromium/customer.ts';
import { dataTests } from './chromium/data.ts';
import { deathTests } from './chromium/deaths.ts';
import { electionTests } from './chromium/election.ts';
import { failureTests } from './chromium/failures.ts';
import { findingOrderTests } from './chromium/finding-orders.ts';
import { closeFixture, closePage, openFixture, openPage } from './chromium/fixture.ts';
import { flowTests } from './chromium/flows.ts';
import { followUpTests } from './chromium/following-up.ts';
import { formatTests } from './chromium/formats.ts';
import { grantTests } from './chromium/grants.ts';
import { groundTests } from './chromium/grounds.ts';
import { instrumentTests } from './chromium/instruments.ts';
import { journeyTests, outageTests } from './chromium/journeys.ts';
import { dutyByKeyboardTests, orderByKeyboardTests } from './chromium/keyboard.ts';
import { laboratoryTests } from './chromium/laboratory.ts';
import { layoutTests } from './chromium/layout.ts';
import { newOrderTests } from './chromium/new-order.ts';
import { orderPageTests } from './chromium/order-page.ts';
import { orderSheetTests } from './chromium/order-sheet.ts';
import { orderTests } from './chromium/orders.ts';
import { pageTests } from './chromium/pages.ts';
import { reachingSignerTests } from './chromium/reaching-signers.ts';
import { reportTests } from './chromium/reports.ts';
import { restrictionTests } from './chromium/restrictions.ts';
import { reviewTests } from './chromium/reviews.ts';
import { signInTests } from './chromium/sign-in.ts';
import { signedPdfTests } from './chromium/signed-pdf.ts';
import { todayTests } from './chromium/today.ts';
import { workListTests } from './chromium/worklist.ts';

const missing = chromiumMissing();

// Tests must not run across midnight. This file takes minutes, so check the clock before each test, not only
// the first.
beforeEach(avoidMidnight);

describe.skipIf(missing !== undefined)(
  `the portal in Chromium${missing ? `: left out, ${missing}` : ''}`,
  () => {
    beforeAll(openFixture);
    afterAll(closeFixture);
    beforeEach(openPage);
    afterEach(closePage);
    // This sequence of tests minimises how often a test has to switch users.
    signInTests();
    orderByKeyboardTests();
    newOrderTests();
    orderSheetTests();
    orderTests();
    formatTests();
    laboratoryTests();
    failureTests();
    findingOrderTests();
    reportTests();
    customerTests();
    reviewTests();
    followUpTests();
    signedPdfTests();
    journeyTests();
    dutyByKeyboardTests();
    pageTests();
    dataTests();
    analystTests();
    companyTests();
    workListTests();
    // Before `groundTests`, whose sample file renames the act of selling real estate.
    grantTests();
    groundTests();
    instrumentTests();
    todayTests();
    orderPageTests();
    reachingSignerTests();
    electionTests();
    deathTests();
    restrictionTests();
    // Late, so that the pages show what the other tests stored.
    layoutTests();
    // Late, because it starts alert evaluation, which adds load.
    outageTests();
    // After it, because a failed load raises an alert.
    flowTests();
  },
);
