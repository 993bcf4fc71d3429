/**
 * The verdict on a PDF signature. `indeterminate` means that it is not proven invalid, but cannot be relied
 * on.
 */
export type SignatureStatus = 'valid' | 'invalid' | 'indeterminate';

/** Maps each result code of a PDF signature check to its status: valid, invalid or indeterminate. */
export const statusOfCode = {
  valid: 'valid',
  not_pdf: 'invalid',
  unsigned: 'invalid',
  bad_byte_range: 'invalid',
  altered: 'invalid',
  bad_signature: 'invalid',
  revoked: 'invalid',
  change_forbidden: 'invalid',
  unreadable: 'indeterminate',
  encrypted: 'indeterminate',
  limit_exceeded: 'indeterminate',
  unsupported: 'indeterminate',
  detached: 'indeterminate',
  weak_algorithm: 'indeterminate',
  no_trust_store: 'indeterminate',
  untrusted: 'indeterminate',
  wrong_key_usage: 'indeterminate',
  expired: 'indeterminate',
  not_yet_valid: 'indeterminate',
  revoked_since: 'indeterminate',
  revocation_unknown: 'indeterminate',
  bad_timestamp: 'indeterminate',
  changed_after: 'indeterminate',
  covered: 'indeterminate',
} as const satisfies Record<string, SignatureStatus>;

export type CheckCode = keyof typeof statusOfCode;

/**
 * The result of checking a PDF or one signature. `code` is a stable identifier of the cause, and `reason`
 * explains it in English, without personal data.
 */
export type Outcome = { status: SignatureStatus; code: CheckCode; reason: string };

/**
 * What an X.509 certificate states about its holder. It can be relied on only if the PDF signature made with
 * it is `valid`.
 */
export type Holder = {
  /**
   * The kind of certificate holder; `seal` is a company's electronic seal. It is `unknown` if the certificate
   * has no CPF or CNPJ, or has conflicting ones.
   */
  holder: 'person' | 'company' | 'seal' | 'unknown';
  /** The holder's CPF. Null if the certificate is a company's or an electronic seal. */
  cpf: string | null;
  cnpj: string | null;
  name: string | null;
};

/** Starts the doubt or caveat about a missing CRL. Stored checks have their caveats only as text, so it must not change. */
export const revocationCaveat = 'Revocation was not checked';

/** The causes of `indeterminate` that a person may be able to accept. */
export const doubtCodes = [
  'weak_algorithm',
  'expired',
  'untrusted',
  'covered',
  'revocation_unknown',
] as const;

/** Something that keeps an intact signature from being `valid`, and that a reviewer can accept. */
export type Doubt = {
  code: (typeof doubtCodes)[number];
  reason: string;
  /** For `covered`: the page, from 1. */
  page?: number | undefined;
};

export type CheckedSignature = Outcome &
  Holder & {
    /** The earliest trusted timestamp, or else the time that the signer claims, if any. ISO 8601 in UTC. */
    signedAt: string | null;
    timeSource: 'timestamp' | 'claimed';
    /**
     * The signing time that the signer claims, if the trusted timestamp is over five minutes later. Anyone
     * can add a timestamp to an old signature, so the signature was made at some time between the claimed
     * time and the timestamp.
     */
    claimedAt?: string | undefined;
    /**
     * Set if the signer states no time, or a time without a zone, in which case the signature's age is
     * unknown.
     */
    undated?: true | undefined;
    /** The time of revocation. Set with the codes `revoked` and `revoked_since`. */
    revokedAt?: string | undefined;
    /** The SHA-256 of the signed bytes. It is the same in any copy or later revision of the file. */
    digest?: string | undefined;
    /** The name of the signature's form field. */
    field: string;
    certificate: {
      sha256: string;
      issuer: string | null;
      expiresAt: string;
      /** The name of the trust anchor. Set if the certificate has an acceptable chain to one. */
      root?: string | undefined;
    } | null;
    caveats: string[];
    /** Set if a reviewer can accept the signature: it is intact, and nothing but these doubts was found. */
    doubts?: Doubt[] | undefined;
    /** Set if the signature adds a stamp to the unsigned contract, or to a signed revision. */
    visible?: true | undefined;
    /** The text beneath the signature's stamp. */
    covers?: { page: number; text: string }[] | undefined;
    /** Set for a platform's invisible seal that cannot be validated. It does not affect the file's result. */
    ignored?: true | undefined;
  };

/** Whether a signature is intact, but no revocation list says yet whether its certificates were revoked. */
export const isRevocationUnknown = ({ doubts }: Pick<CheckedSignature, 'doubts'>): boolean =>
  doubts?.some(({ code }) => code === 'revocation_unknown') ?? false;

/**
 * Whether a PDF consists of a given unsigned contract plus only signatures and validation data. The result is
 * `differs` if the signing tool rewrote the contract. It is `unknown` if the file cannot be read, a
 * stamp may hide part of the contract, or a signature that nobody can accept has a stamp. A signature with
 * `doubts` may have one: see `visible`.
 */
export type OriginalMatch = 'matches' | 'differs' | 'unknown';

/**
 * The result for a PDF. It is `valid` only if there is a signature and all are `valid` or `ignored`.
 * Signatures are in signing order.
 */
export type PdfCheck = Outcome & {
  caveats: string[];
  signatures: CheckedSignature[];
  /** The comparison with the unsigned contract. Present if the option `original` was given. */
  original?: OriginalMatch;
};

/** How the text of a signed PDF differs from that of the unsigned contract. */
export type TextComparison = {
  /** The share of the contract's words that the signed PDF has, from 0 to 1. Null if either has no text. */
  kept: number | null;
  pages: { contract: number; signed: number };
  /** Each difference, with its page in the signed PDF and the words before and after it. */
  differences: { page: number; before: string; removed: string; added: string; after: string }[];
};

/** The contents of SIGNATURE_TRUST, in DER. Self-signed certificates are the trust anchors. */
export type TrustStore = {
  readonly certificates: readonly Uint8Array[];
  readonly crls: readonly Uint8Array[];
  readonly skipped: readonly { readonly name: string; readonly reason: string }[];
};

export type CheckOptions = {
  /** The trusted certificates and CRLs. Without them, no signature can be `valid`. */
  readonly trust: TrustStore | undefined;
  readonly now: Date;
  /** The unsigned contract: its SHA-256 in hexadecimal, and its length in bytes. */
  readonly original?: { readonly sha256: string; readonly length: number } | undefined;
};

/** Limits of a PDF check. A file that exceeds one is `indeterminate`. */
export const pdfLimits = {
  bytes: 32 * 1_048_576,
  /** Maximum number of signatures, including document timestamps. */
  signatures: 50,
  /**
   * Maximum number of incremental updates after the first signature, or after the unsigned contract
   * (`original`).
   */
  revisions: 150,
  /** Maximum nesting depth of form fields and of ASN.1. */
  nesting: 48,
  chainLength: 8,
  /** Limits on the decoded size of one stream, and of all streams together. */
  streamBytes: 64 * 1_048_576,
  decodedBytes: 512 * 1_048_576,
  seconds: 30,
} as const;
