package io.paceline.gossip.internal.wire;

import static io.paceline.gossip.internal.wire.SharedFields.invalid;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.paceline.common.internal.validation.Names;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;

/**
 * Reads member names and validates them with {@link Names#isValidMember}. The Go implementations
 * accept arbitrary bytes, but this class rejects control and format characters because names end up
 * in logs, web pages and DNS.
 */
final class MemberNames {
  private MemberNames() {}

  /** Reads a required name. */
  static String read(MsgpackReader in) throws WireFormatException {
    return required(readOptional(in));
  }

  /** Reads a name that may be missing or empty. */
  static String readOptional(MsgpackReader in) throws WireFormatException {
    int length = in.skipBytes();
    if (length > WireLimits.NAME_BYTES) {
      throw invalid("name of " + length + " bytes");
    }
    int start = in.position() - length;
    return isPrintableAscii(in.array(), start, length)
        ? new String(in.array(), start, length, UTF_8)
        : decode(in.array(), start, length);
  }

  static String required(String name) throws WireFormatException {
    if (name.isEmpty()) {
      throw invalid("no name");
    }
    return name;
  }

  private static String decode(byte[] bytes, int start, int length) throws WireFormatException {
    String name;
    try {
      name = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes, start, length)).toString();
    } catch (CharacterCodingException _) {
      throw invalid("name is not valid UTF-8");
    }
    if (!Names.isValidMember(name)) {
      throw invalid("name has a character that cannot be printed");
    }
    return name;
  }

  private static boolean isPrintableAscii(byte[] bytes, int start, int length) {
    for (int i = start; i < start + length; i++) {
      if (bytes[i] < 0x20 || bytes[i] == 0x7f) { // non-ASCII bytes are negative
        return false;
      }
    }
    return true;
  }
}
