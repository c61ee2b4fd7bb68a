package io.paceline.dns.internal.wire;

import io.netty.buffer.ByteBuf;
import io.paceline.dns.internal.records.Labels;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;

/**
 * A query's header, question and EDNS fields, as parsed by {@link QueryParser}. Offsets are
 * relative to the start of the message. To avoid allocating on the hot path, the same instance is
 * reused for each message until a query is deferred. Confined to one event loop.
 */
public final class DnsQuery {
  public static final int HEADER_BYTES = 12;

  /** The size of the length prefix on TCP messages (RFC 1035 section 4.2.2). */
  public static final int TCP_LENGTH_BYTES = 2;

  public static final int TCP_BYTES_MAX = 65_535;

  public static final int FLAG_QR = 0x8000;
  public static final int FLAG_AA = 0x0400;
  public static final int FLAG_TC = 0x0200;
  public static final int FLAG_RD = 0x0100;
  public static final int FLAG_RA = 0x0080;
  public static final int FLAG_CD = 0x0010;
  private static final int OPCODE_SHIFT = 11;

  private static final int BYTES_INITIAL = 512;
  private static final int SUBNET_FIXED_BYTES = 4;
  private static final int IPV4_BYTES = 4;
  private static final int IPV6_BYTES = 16;

  /** A reusable buffer that holds the raw message, starting at index 0. */
  public byte[] bytes = new byte[BYTES_INITIAL];

  int size;

  /** The client's address, which cookies are bound to. */
  public InetAddress client = InetAddress.getLoopbackAddress();

  /** Whether the query arrived over TCP, in which case the response needs a length prefix. */
  public boolean overTcp;

  public int id;
  public int flags;

  /**
   * The length of the query name, including the root label, or 0 if the question is missing or
   * malformed.
   */
  public int nameBytes;

  /** The hash of the lowercased query name. */
  public int nameHash;

  /** The offset of the last uppercase letter in the name, or -1 if there is none. */
  public int lastUpperAt;

  public int type;
  int dclass;

  public boolean edns;
  public int udpPayload;
  int ednsVersion;
  boolean dnssecOk;

  /** The offset of the COOKIE option's data. The data length is 0 if the option is absent. */
  int cookieAt;

  int cookieBytes;

  /**
   * The offset of the client subnet option's data. The data length is 0 if the option is absent.
   */
  int subnetAt;

  int subnetBytes;

  /** How much of the subnet the response depends on, in bits (RFC 7871 section 7.2.1). */
  public int subnetScope;

  /** A random seed, stored so that a deferred query picks the same alias when it resumes. */
  public long seed;

  boolean keepAlive;

  void clear() {
    nameBytes = 0;
    nameHash = 0;
    lastUpperAt = -1;
    type = 0;
    dclass = 0;
    clearEdns();
  }

  /** Discards malformed EDNS data, so that it cannot affect the response. */
  void clearEdns() {
    edns = false;
    udpPayload = 0;
    ednsVersion = 0;
    dnssecOk = false;
    cookieBytes = 0;
    subnetBytes = 0;
    subnetScope = 0;
    keepAlive = false;
  }

  int opcode() {
    return (flags >> OPCODE_SHIFT) & 0xf;
  }

  public boolean hasQuestion() {
    return nameBytes > 0;
  }

  /** Returns the source prefix length of the client subnet option; 0 if there is none. */
  public int subnetSource() {
    return subnetBytes == 0 ? 0 : u8(subnetAt + 2);
  }

  /** Returns the subnet's address, padded with zeros, or null if the query has no subnet. */
  public byte @Nullable [] subnet() {
    if (subnetSource() == 0) {
      return null;
    }
    int length = u16(subnetAt) == 1 ? IPV4_BYTES : IPV6_BYTES;
    int from = subnetAt + SUBNET_FIXED_BYTES;
    byte[] known = Arrays.copyOfRange(bytes, from, subnetAt + subnetBytes);
    return Arrays.copyOf(known, length);
  }

  /** Returns the length of the question, including its type and class. */
  public int questionBytes() {
    return hasQuestion() ? nameBytes + 4 : 0;
  }

  /** Returns the offset of the response header, allowing for the TCP length prefix. */
  public int responseStart() {
    return overTcp ? TCP_LENGTH_BYTES : 0;
  }

  /** Copies a message into this object, starting at the buffer's reader index. */
  public void read(ByteBuf message, InetAddress from, boolean tcp) {
    begin(message.readableBytes(), from, tcp);
    message.getBytes(message.readerIndex(), bytes, 0, size);
  }

  /** Copies a UDP message into this object. */
  public void read(ByteBuffer memory, int at, int length, InetAddress from) {
    begin(length, from, false);
    memory.get(at, bytes, 0, size);
  }

  private void begin(int length, InetAddress from, boolean tcp) {
    client = from;
    overTcp = tcp;
    size = length;
    if (size > bytes.length) {
      bytes = new byte[size];
    }
  }

  int u8(int at) {
    return bytes[at] & 0xff;
  }

  int u16(int at) {
    return u8(at) << 8 | u8(at + 1);
  }

  /** Returns the question's name in its original letter case. */
  public Name name() {
    return Labels.fromWire(Arrays.copyOfRange(bytes, HEADER_BYTES, HEADER_BYTES + nameBytes));
  }

  public byte[] lowerCaseName() {
    byte[] name = new byte[nameBytes];
    for (int i = 0; i < nameBytes; i++) {
      name[i] = (byte) QueryParser.lowerCase(bytes[HEADER_BYTES + i]);
    }
    return name;
  }

  /** Returns whether the array begins with the question's name. The array must be long enough. */
  public boolean isNamed(byte[] lowerCaseName) {
    if (lastUpperAt < 0) {
      int end = HEADER_BYTES + nameBytes;
      return Arrays.equals(lowerCaseName, 0, nameBytes, bytes, HEADER_BYTES, end);
    }
    for (int i = 0; i < nameBytes; i++) {
      if (lowerCaseName[i] != QueryParser.lowerCase(bytes[HEADER_BYTES + i])) {
        return false;
      }
    }
    return true;
  }
}
