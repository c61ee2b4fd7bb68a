package io.paceline.gossip.internal.wire;

import io.paceline.gossip.internal.wire.WireFormatException.Reason;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts (seals) and decrypts (opens) blocks with AES-GCM. All peers send version 1. Version 0,
 * which pads the plain text to full AES blocks first (PKCS #7), is accepted but never written,
 * unless a test asks for it. The cipher is reused, so this class is not thread-safe.
 *
 * <pre>version 1 | nonce 12 | cipher text | tag 16</pre>
 */
final class SealedBlock {
  /** The encryption format version that uses no padding. */
  static final int VERSION = 1;

  static final int VERSION_PADDED = 0;

  /** The encryption overhead in version 1. */
  static final int OVERHEAD_BYTES = 29;

  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;
  private static final int HEADER_BYTES = 1 + NONCE_BYTES;
  private static final int PADDING_BLOCK = 16;

  private final NonceSource nonces;
  private final int version;

  /**
   * The cipher. It is created lazily, because JCE starts slowly and an unencrypted cluster does not
   * need it.
   */
  private @Nullable Cipher cipher;

  SealedBlock(NonceSource nonces) {
    this(nonces, VERSION);
  }

  /** Creates an instance that writes the given version, so that tests can produce padded blocks. */
  SealedBlock(NonceSource nonces, int version) {
    this.nonces = nonces;
    this.version = version;
  }

  private Cipher cipher() throws GeneralSecurityException {
    Cipher made = cipher;
    if (made == null) {
      made = Cipher.getInstance("AES/GCM/NoPadding");
      cipher = made;
    }
    return made;
  }

  /** Returns the size of the block that {@link #seal} produces for the given plaintext size. */
  int sealedBytes(int plainBytes) {
    return OVERHEAD_BYTES + plainBytes + paddingBytes(plainBytes);
  }

  private int paddingBytes(int plainBytes) {
    return version == VERSION_PADDED ? PADDING_BLOCK - plainBytes % PADDING_BLOCK : 0;
  }

  /**
   * Encrypts the plaintext into {@code out}, starting at index {@code at}. The array must have room
   * for {@link #sealedBytes} bytes.
   */
  void seal(byte[] plain, int length, GossipKey key, byte[] associated, byte[] out, int at) {
    byte[] nonce = new byte[NONCE_BYTES];
    nonces.fill(nonce);
    out[at] = (byte) version;
    System.arraycopy(nonce, 0, out, at + 1, NONCE_BYTES);
    byte[] padding = new byte[paddingBytes(length)];
    Arrays.fill(padding, (byte) padding.length);
    try {
      Cipher aes = cipher();
      aes.init(Cipher.ENCRYPT_MODE, key.spec(), new GCMParameterSpec(8 * TAG_BYTES, nonce));
      aes.updateAAD(associated);
      int written = aes.update(plain, 0, length, out, at + HEADER_BYTES);
      aes.doFinal(padding, 0, padding.length, out, at + HEADER_BYTES + written);
    } catch (GeneralSecurityException e) {
      // This only happens if the JVM is broken or a nonce was reused.
      throw new IllegalStateException("sealing failed", e);
    }
  }

  /** Decrypts a block with the first key that authenticates it, and returns the plain text. */
  byte[] open(byte[] in, int offset, int length, List<GossipKey> keys, byte[] associated)
      throws WireFormatException {
    if (length < OVERHEAD_BYTES) {
      throw undecryptable("sealed block of " + length + " bytes");
    }
    int blockVersion = in[offset] & 0xff;
    if (blockVersion > VERSION) {
      throw undecryptable("encryption version " + blockVersion);
    }
    byte[] plain = decrypt(in, offset, length, keys, associated);
    return blockVersion == VERSION_PADDED ? withoutPadding(plain) : plain;
  }

  private byte[] decrypt(byte[] in, int offset, int length, List<GossipKey> keys, byte[] associated)
      throws WireFormatException {
    GCMParameterSpec nonce = new GCMParameterSpec(8 * TAG_BYTES, in, offset + 1, NONCE_BYTES);
    for (GossipKey key : keys) {
      try {
        Cipher aes = cipher();
        aes.init(Cipher.DECRYPT_MODE, key.spec(), nonce);
        aes.updateAAD(associated);
        return aes.doFinal(in, offset + HEADER_BYTES, length - HEADER_BYTES);
      } catch (AEADBadTagException _) {
        // The key is wrong; try the next one.
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("this JVM cannot decrypt", e);
      }
    }
    throw undecryptable("none of " + keys.size() + " keys decrypts the message");
  }

  /**
   * Validates and removes the padding. Each byte of the padding holds the padding's length, from 1
   * to 16.
   */
  private static byte[] withoutPadding(byte[] plain) throws WireFormatException {
    int padding = plain.length == 0 ? 0 : plain[plain.length - 1];
    boolean valid = plain.length % PADDING_BLOCK == 0 && padding >= 1 && padding <= PADDING_BLOCK;
    for (int i = plain.length - padding; valid && i < plain.length; i++) {
      valid = plain[i] == padding;
    }
    if (!valid) {
      throw undecryptable("bad padding");
    }
    return Arrays.copyOf(plain, plain.length - padding);
  }

  private static WireFormatException undecryptable(String what) {
    return new WireFormatException(Reason.UNDECRYPTABLE, what);
  }
}
