import { getCACertificates } from 'node:tls';

/** Amazon's certificate authorities if the host is one of RDS or Aurora, and otherwise undefined. */
export const rdsAuthorities = async (host: string): Promise<string[] | undefined> =>
  host.endsWith('.rds.amazonaws.com') ? (await import('aws-ssl-profiles')).default.ca : undefined;

/** Like `rdsAuthorities`, with the default authorities too, because RDS Proxy's certificate comes from a public one. */
export const trustedForRds = async (host: string): Promise<string[] | undefined> => {
  const authorities = await rdsAuthorities(host);
  return authorities && [...getCACertificates(), ...authorities];
};
