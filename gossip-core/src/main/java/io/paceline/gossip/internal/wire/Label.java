package io.paceline.gossip.internal.wire;

import io.paceline.gossip.internal.wire.WireFormatException.Reason;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The cluster name, which prefixes outgoing traffic so that two clusters cannot merge by accident.
 * An empty label has no header. Every encrypted block authenticates the label, even when the header
 * is not sent. Immutable.
 *
 * <pre>f4 | length 1 | label</pre>
 */
final class Label {
  /** The type byte that precedes a label. */
  static final int TYPE = 244;

  private static final int HEADER_BYTES = 2;

  private final byte[] text;

  private Label(byte[] text) {
    this.text = text;
  }

  static Label of(String label) {
    byte[] text = label.getBytes(StandardCharsets.UTF_8);
    if (text.length > WireLimits.LABEL_BYTES) {
      throw new IllegalArgumentException(
          "label (" + text.length + " bytes) must have at most " + WireLimits.LABEL_BYTES);
    }
    return new Label(text);
  }

  /** Returns the associated data for AES-GCM. */
  byte[] associated() {
    return text;
  }

  /** Returns the header size, or 0 if there is no label. */
  int headerBytes() {
    return text.length == 0 ? 0 : HEADER_BYTES + text.length;
  }

  /** Writes the header to the start of an array. Does nothing if the label is empty. */
  void put(byte[] out) {
    if (text.length > 0) {
      out[0] = (byte) TYPE;
      out[1] = (byte) text.length;
      System.arraycopy(text, 0, out, HEADER_BYTES, text.length);
    }
  }

  /**
   * Skips the label header in the received bytes.
   *
   * @return the offset of the first byte after the header, or -1 if the header is not complete yet
   * @throws WireFormatException if the label does not match this node's label
   */
  int skip(byte[] in, int offset, int length) throws WireFormatException {
    if (length == 0) {
      return -1;
    }
    boolean labeled = (in[offset] & 0xff) == TYPE;
    if (labeled != (text.length > 0)) {
      throw bad(labeled ? "a label where none is expected" : "no label");
    }
    if (!labeled) {
      return offset;
    }
    if (length < HEADER_BYTES) {
      return -1;
    }
    int start = offset + HEADER_BYTES;
    int end = start + checkLength(in[offset + 1] & 0xff);
    if (length < end - offset) {
      return -1;
    }
    if (!Arrays.equals(in, start, end, text, 0, text.length)) {
      throw bad("label mismatch");
    }
    return end;
  }

  private int checkLength(int length) throws WireFormatException {
    if (length != text.length) {
      throw bad("label mismatch");
    }
    return length;
  }

  private static WireFormatException bad(String what) {
    return new WireFormatException(Reason.BAD_LABEL, what);
  }
}
