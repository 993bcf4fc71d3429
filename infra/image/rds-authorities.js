// node rds-authorities.js [URL]
// Prints the certificate authorities of Amazon RDS and Aurora: those of the pinned package, and those of the bundle at
// URL if it can be read. Only the Dockerfile calls it.
import { X509Certificate } from 'node:crypto';
import profiles from 'aws-ssl-profiles';

const certificatesIn = (text) =>
  (text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []).map((pem) => new X509Certificate(pem));

const download = async (url) => {
  if (!url) throw new Error('RDS_BUNDLE is empty');
  const response = await fetch(url, { signal: AbortSignal.timeout(20_000) });
  if (!response.ok) throw new Error(`status ${response.status}`);

  const certificates = certificatesIn(await response.text());
  if (certificates.length === 0) throw new Error('the response has no certificate');
  return certificates;
};

// The package also has Amazon's public roots, which sign for any of its customers, and the retired 2019 authorities.
const pinned = profiles.ca.flatMap(certificatesIn).filter(({ subject }) => /^CN=Amazon RDS \S+ Root CA \w+ G\d+$/m.test(subject));

const current = await download(process.argv[2]).catch((error) => {
  process.stderr.write(
    `Warning: Amazon's current bundle was not added to rds.pem (${error.cause?.code ?? error.message}), so it lacks the regions opened since 2023. ` +
      'If you use one, set the build argument RDS_BUNDLE to the URL of a copy of global-bundle.pem.\n',
  );
  return [];
});

process.stdout.write([...new Set([...pinned, ...current].map(String))].join(''));
