import { App, Validations } from 'aws-cdk-lib';
import { AwsSolutionsChecks } from 'cdk-nag';
import { Construct } from 'constructs';
import { type Here, installation, regionsOf } from '../installation.ts';
import { makeAccount } from './account.ts';
import { makeData } from './data.ts';
import { makeDesk } from './desk.ts';
import { makeDms } from './dms.ts';
import { makeEvents } from './events.ts';
import { makeLinks } from './regions.ts';
import { makeSharing } from './sharing.ts';
import { makeUpgrade } from './upgrade.ts';

const { account } = installation;
const { first, standby } = regionsOf(installation);
const zones = [first, ...(standby ? [standby] : [])].map((here) => [
  `availability-zones:account=${account}:region=${here.region}`,
  here.zones,
]);
const app = new App({
  context: {
    // Supply the availability zones. Otherwise CDK looks them up at AWS, or invents names if it has no
    // account.
    ...Object.fromEntries(zones),
    // New buckets reject ACLs, so access logging is granted by bucket policy.
    '@aws-cdk/aws-s3:serverAccessLogsUseBucketPolicy': true,
    // Without this flag, the S3 replication role has the same name in both regions, and IAM role names must
    // be unique per account.
    '@aws-cdk/aws-s3:setUniqueReplicationRoleName': true,
  },
});

const tags = { project: 'lastro' };
const makeRegion = async (scope: Construct, here: Here): Promise<void> => {
  const props = { env: { account, region: here.region }, tags };
  const { alerts } = makeAccount(scope, here, props);
  const data = makeData(scope, here, props);
  const cluster = makeUpgrade(scope, { here, data }, props);
  const { worker } = makeDesk(scope, { here, data, cluster, alerts }, props);
  makeEvents(scope, { here, data }, props);
  await makeSharing(scope, { here, data, worker }, props);
  if (!here.isStandby) makeDms(scope, { here, data }, props);
};

await makeRegion(app, first);
makeLinks(app, first, { tags });
if (standby) await makeRegion(new Construct(app, 'Standby'), standby);
Validations.of(app).addPlugins(new AwsSolutionsChecks(app));
app.synth();
