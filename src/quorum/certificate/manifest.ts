import { z } from 'zod';
import {
  type PublicJwks,
  type SigningKeys,
  signJws,
  verifyJws,
} from '../../platform/security/signing-keys.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';

const manifestType = 'vnd.lastro.document-manifest+jws';

/** File name of the manifest attached to the PDF. */
export const manifestFile = 'manifesto.jws';

const manifestSchema = z.object({
  manifestVersion: z.literal(1),
  orderKey: z.string(),
  issuedAt: z.string(),
  /**
   * The order's quorum verdict. It is `no_quorum` if the signers named in the order do not form a quorum,
   * even if other representatives of the company would.
   */
  verdict: z.string().nullable(),
  /** The state of the order's signature collection when the PDF was issued. */
  signingState: z.string().nullable(),
  /** The hash of the X.509 certificate that signs the PDF. */
  signer: z.string(),
  /**
   * For each party, the file names of two attachments: its quorum certificate and the input that was decided.
   */
  parties: z.array(z.object({ certificate: z.string(), input: z.string() })).min(1),
  reviews: z.array(z.string()),
});

/**
 * Links a PDF to Lastro's published signing keys. Such a key signs the manifest, the manifest names the X.509
 * certificate that signs the PDF, and the PDF's signature covers every byte. So the public keys alone
 * authenticate the pages as well as the attachments.
 */
export type Manifest = z.output<typeof manifestSchema>;

export const signManifest = (keys: SigningKeys, manifest: Manifest): Promise<string> =>
  signJws({ keys, type: manifestType }, canonicalJson(manifest));

/** Verifies a JWS and returns the manifest in it, or the reason why it is not authentic. */
export const verifyManifest = async (
  jwks: PublicJwks,
  jws: string,
): Promise<Manifest | { code: string; message: string }> => {
  const verified = await verifyJws({ jwks, type: manifestType }, jws);
  if (!verified.valid) return { code: verified.code, message: verified.message };
  return (
    manifestSchema.safeParse(JSON.parse(verified.payload)).data ?? {
      code: 'unknown_format',
      message: 'the manifest has a newer format; verify the PDF with a newer release',
    }
  );
};
