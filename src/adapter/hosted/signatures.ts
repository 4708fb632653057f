import { createPrivateKey, createPublicKey, generateKeyPairSync, sign, verify } from 'node:crypto';
import { encodePart, type SignatureCheck, type Unsigned } from '../protocol/hosted/roster.ts';

/** An Ed25519 key, with both parts as in a JSON Web Key. */
export interface MachineKey {
  readonly publicKey: string;
  readonly privateKey: string;
}

const curve = { kty: 'OKP', crv: 'Ed25519' };

export function createMachineKey(): MachineKey {
  const { x = '', d = '' } = generateKeyPairSync('ed25519').privateKey.export({ format: 'jwk' });
  return { publicKey: x, privateKey: d };
}

export function signPart<Part extends Unsigned>(
  part: Part,
  { publicKey: x, privateKey: d }: MachineKey,
): Part & { readonly signature: string } {
  const key = createPrivateKey({ key: { ...curve, x, d }, format: 'jwk' });
  return { ...part, signature: sign(null, encodePart(part), key).toString('base64url') };
}

export const isSigned: SignatureCheck = (part, publicKey) => {
  if (publicKey === undefined) return false;
  try {
    const key = createPublicKey({ key: { ...curve, x: publicKey }, format: 'jwk' });
    return verify(null, encodePart(part), key, Buffer.from(part.signature, 'base64url'));
  } catch {
    return false;
  }
};

/** Higher than the version before, also if a folder was restored from a copy. */
export function nextVersion(before: { readonly version: number } | undefined): number {
  return Math.max((before?.version ?? 0) + 1, Date.now());
}
