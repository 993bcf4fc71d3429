import * as athena from 'aws-cdk-lib/aws-athena';
import type * as kms from 'aws-cdk-lib/aws-kms';
import type * as s3 from 'aws-cdk-lib/aws-s3';
import type { Construct } from 'constructs';
import { deployment } from '../description/deployment.ts';

export const workgroup = 'lastro';

/** The Athena workgroup for the lake. Lastro publishes the tables in Glue itself. */
export const makeWorkgroup = (
  scope: Construct,
  { store, key }: { store: s3.IBucket; key: kms.IKey },
): void => {
  new athena.CfnWorkGroup(scope, 'Sql', {
    name: workgroup,
    workGroupConfiguration: {
      // If the workgroup's settings were enforced, they would also override the S3 output location that
      // report queries set.
      enforceWorkGroupConfiguration: false,
      publishCloudWatchMetricsEnabled: true,
      // Athena cancels a query that scans more than one terabyte, which costs about five dollars.
      bytesScannedCutoffPerQuery: 1_000_000_000_000,
      resultConfiguration: {
        outputLocation: store.s3UrlForObject(deployment.athena_results_prefix),
        encryptionConfiguration: { encryptionOption: 'SSE_KMS', kmsKey: key.keyArn },
      },
    },
  });
};
