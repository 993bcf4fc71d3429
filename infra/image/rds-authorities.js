// Prints the certificate authorities of Amazon RDS and Aurora, from the pinned package. Only the Dockerfile calls it.
import { X509Certificate } from 'node:crypto';
import profiles from 'aws-ssl-profiles';

const certificates = profiles.ca
  .flatMap((text) => text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [])
  .map((pem) => new X509Certificate(pem));

// The package also has Amazon's public roots, which sign for any of its customers, and the retired 2019 authorities.
const current = certificates.filter(({ subject }) => /^CN=Amazon RDS \S+ Root CA \w+ G\d+$/m.test(subject));

process.stdout.write(current.join(''));
