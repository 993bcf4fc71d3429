import { defaultProvider } from '@aws-sdk/credential-provider-node';
import { awsRequests } from '../proxy.ts';
import type { AwsCredentials } from './sigv4.ts';

/**
 * Returns a provider of AWS credentials: `credentials` if given, otherwise the SDK's chain (environment,
 * profile, container, instance), which caches and refreshes them. Loading only the chain takes a sixth of the
 * time and memory that an SDK client would.
 */
export const awsCredentials = ({
  region,
  credentials,
}: {
  region: string;
  credentials?: AwsCredentials | undefined;
}): (() => Promise<AwsCredentials>) => {
  if (credentials) return async () => credentials;
  const chain = defaultProvider({ clientConfig: { region, requestHandler: awsRequests() } });
  return async () => {
    const { accessKeyId, secretAccessKey, sessionToken } = await chain();
    return { accessKeyId, secretAccessKey, sessionToken };
  };
};
