import * as athena from 'aws-cdk-lib/aws-athena';
import type * as kms from 'aws-cdk-lib/aws-kms';
import type * as s3 from 'aws-cdk-lib/aws-s3';
import type { Construct } from 'constructs';
import { deployment } from './description/deployment.ts';

export const workgroup = 'lastro';

/** The Athena workgroup for the lake. Lastro publishes the tables in Glue itself. */
export const makeWorkgroup = (
  scope: Construct,
  { store, key }: { store: s3.IBucket; key: kms.IKey },
): void => {
  new athena.CfnWorkGroup(scope, 'Sql', {
    name: workgroup,
    workGroupConfiguration: {
      // An enforced workgroup configuration would also override the output location of reports.
      enforceWorkGroupConfiguration: false,
      publishCloudWatchMetricsEnabled: true,
      // One terabyte, about five dollars.
      bytesScannedCutoffPerQuery: 1_000_000_000_000,
      resultConfiguration: {
        outputLocation: store.s3UrlForObject(deployment.athena_results_prefix),
        encryptionConfiguration: { encryptionOption: 'SSE_KMS', kmsKey: key.keyArn },
      },
    },
  });
};
