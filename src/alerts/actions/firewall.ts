import { isIPv4 } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import {
  GetIPSetCommand,
  type Scope,
  UpdateIPSetCommand,
  WAFV2Client,
  type WAFV2ClientConfig,
} from '@aws-sdk/client-wafv2';

/** Sets the complete list of addresses that the firewall blocks. */
export type Firewall = (addresses: ReadonlySet<string>) => Promise<void>;

/**
 * Opens an AWS WAF IP set that only Lastro writes (IPv4, as the load balancers use). Each update replaces the
 * whole set, so blocks that expired or were undone are removed too.
 * @param arn `arn:aws:wafv2:REGION:ACCOUNT:regional/ipset/NAME/ID`
 * @throws Error if the update fails, for example because of a concurrent change
 */
export const openFirewall = (arn: string, settings: WAFV2ClientConfig): Firewall => {
  const client = new WAFV2Client(settings);
  const [place = '', , Name = '', Id = ''] = arn.split(':').at(-1)?.split('/') ?? [];
  const list = { Name, Id, Scope: place.toUpperCase() as Scope };
  return async (addresses) => {
    const { IPSet, LockToken } = await client.send(new GetIPSetCommand(list));
    const wanted = [...addresses].filter(isIPv4).map((address) => `${address}/32`);
    if (isDeepStrictEqual(new Set(IPSet?.Addresses), new Set(wanted))) return;
    await client.send(new UpdateIPSetCommand({ ...list, LockToken, Addresses: wanted }));
  };
};
