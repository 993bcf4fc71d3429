import { lookup as systemLookup } from 'node:dns';
import type { LookupFunction } from 'node:net';
import ipaddr from 'ipaddr.js';

/** Whether text is a network such as `10.0.0.0/8`. */
export const isCidr = (text: string): boolean => ipaddr.isValidCIDR(text);

/** Whether an IP address is in one of some networks. Link-local addresses, such as a cloud's metadata service, never are. */
export const isInNetworks = (address: string, networks: readonly string[]): boolean => {
  if (!ipaddr.isValid(address)) return false;
  const parsed = ipaddr.process(address);
  if (parsed.range() === 'linkLocal') return false;
  return networks
    .map((network) => ipaddr.parseCIDR(network))
    .some((network) => network[0].kind() === parsed.kind() && parsed.match(network));
};

/** A host has an address to which no connection may be made. */
export class AddressRefused extends Error {
  readonly code = 'PRIVATE_ADDRESS';

  constructor(host: string) {
    super(`the host ${host} has an address outside the allowed networks`);
  }
}

/**
 * Returns a DNS lookup that rejects disallowed addresses. The connection uses the checked address itself,
 * which prevents DNS rebinding.
 */
export const guardedLookup =
  (isAllowed: (address: string) => boolean): LookupFunction =>
  (host, options, callback) => {
    systemLookup(host, { ...options, all: true }, (error, addresses) => {
      if (error) return callback(error, '', 4);
      const [first] = addresses;
      if (!first || !addresses.every(({ address }) => isAllowed(address)))
        return callback(new AddressRefused(host), '', 4);
      return options.all ? callback(null, addresses) : callback(null, first.address, first.family);
    });
  };
