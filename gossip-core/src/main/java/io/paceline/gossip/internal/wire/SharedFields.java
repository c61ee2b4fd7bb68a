package io.paceline.gossip.internal.wire;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.gossip.internal.wire.WireFormatException.Reason;
import java.net.UnknownHostException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Reads, validates and writes the fields that several messages share. */
final class SharedFields {
  /**
   * The version vector that nearly every peer sends. It is decoded to a shared instance to avoid an
   * allocation per message.
   */
  private static final byte[] SERF_VERSIONS = {1, 5, 2, 2, 5, 5};

  private SharedFields() {}

  /** Reads an IP address of 4 or 16 bytes, or returns null if the value is empty. */
  static byte @Nullable [] ip(MsgpackReader in) throws WireFormatException {
    int length = in.skipBytes();
    if (length == 0) {
      return null;
    }
    if (length != 4 && length != 16) {
      throw invalid("address of " + length + " bytes");
    }
    return Arrays.copyOfRange(in.array(), in.position() - length, in.position());
  }

  /** Returns the address, or throws if the IP address is missing. */
  static PeerAddress address(byte @Nullable [] ip, int port) throws WireFormatException {
    if (ip == null) {
      throw invalid("no address");
    }
    try {
      return PeerAddress.fromBytes(ip, port);
    } catch (UnknownHostException _) {
      throw invalid("address of " + ip.length + " bytes");
    }
  }

  /** Returns the reply address, or null if the IP address or the port is missing. */
  static @Nullable PeerAddress source(byte @Nullable [] ip, int port) throws WireFormatException {
    return ip == null || port == 0 ? null : address(ip, port);
  }

  static Bytes meta(MsgpackReader in) throws WireFormatException {
    Bytes meta = in.bytes();
    if (meta.size() > WireLimits.META_BYTES) {
      throw invalid("meta of " + meta.size() + " bytes");
    }
    return meta;
  }

  /**
   * Reads a six-byte version vector. A peer without a delegate sends an empty vector, in which case
   * its versions are unknown.
   */
  static Versions versions(MsgpackReader in) throws WireFormatException {
    int length = in.skipBytes();
    if (length == 0) {
      return Versions.UNKNOWN;
    }
    if (length != WireLimits.VERSION_BYTES) {
      throw invalid("version vector of " + length + " bytes");
    }
    return versions(in.array(), in.position() - length);
  }

  private static Versions versions(byte[] in, int at) {
    if (Arrays.equals(in, at, at + SERF_VERSIONS.length, SERF_VERSIONS, 0, SERF_VERSIONS.length)) {
      return Versions.SERF;
    }
    return new Versions(
        in[at] & 0xff,
        in[at + 1] & 0xff,
        in[at + 2] & 0xff,
        in[at + 3] & 0xff,
        in[at + 4] & 0xff,
        in[at + 5] & 0xff);
  }

  static WireFormatException invalid(String what) {
    return new WireFormatException(Reason.INVALID_VALUE, what);
  }

  static void writeIp(MsgpackWriter out, String key, PeerAddress address) {
    out.string(key).bytes(address.ipBytes());
  }

  /** Returns how many of the three source fields {@link #writeSource} will write. */
  static int sourceFields(String node, @Nullable PeerAddress source) {
    return (node.isEmpty() ? 0 : 1)
        + (source == null ? 0 : 1)
        + (source == null || source.port() == 0 ? 0 : 1);
  }

  /** Writes the SourceAddr, SourceNode and SourcePort fields, omitting any that are empty. */
  static void writeSource(MsgpackWriter out, String node, @Nullable PeerAddress source) {
    if (source != null) {
      writeIp(out, "SourceAddr", source);
    }
    if (!node.isEmpty()) {
      out.string("SourceNode").string(node);
    }
    if (source != null && source.port() != 0) {
      out.string("SourcePort").uint64(source.port());
    }
  }

  static void writeVersions(MsgpackWriter out, Versions versions) {
    out.string("Vsn").rawHeader(WireLimits.VERSION_BYTES);
    out.rawByte(versions.protocolMin())
        .rawByte(versions.protocolMax())
        .rawByte(versions.protocolCurrent())
        .rawByte(versions.delegateMin())
        .rawByte(versions.delegateMax())
        .rawByte(versions.delegateCurrent());
  }
}
