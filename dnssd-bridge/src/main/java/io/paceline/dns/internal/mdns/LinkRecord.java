package io.paceline.dns.internal.mdns;

import io.paceline.catalog.Bytes;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.DNSOutput;
import org.xbill.DNS.NSECRecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Type;

/**
 * A resource record of class IN, without its TTL. Equal records are "identical" in the sense of RFC
 * 6762, regardless of name compression.
 *
 * @param data the record data, excluding the target; for an NSEC record, only the type bitmap
 * @param target the domain name at the end of a PTR or SRV record's data
 */
record LinkRecord(Name name, int type, Bytes data, @Nullable Name target) {
  /** The lexicographic order that breaks ties between simultaneous probes (section 8.2). */
  static final Comparator<LinkRecord> TIE_BREAK =
      Comparator.comparingInt(LinkRecord::type)
          .thenComparing(LinkRecord::uncompressedData, Arrays::compareUnsigned);

  /** The size of an SRV record's priority, weight and port fields (RFC 2782). */
  static final int SRV_FIXED_BYTES = 6;

  private static final int HOST_TTL_SECONDS = 120;
  private static final int OTHER_TTL_SECONDS = 4_500;

  /** Converts an address, SRV or TXT record from the unicast server. */
  static LinkRecord of(Record record) {
    byte[] data = record.rdataToWireCanonical();
    if (record instanceof SRVRecord srv) {
      Bytes fixed = Bytes.wrap(Arrays.copyOf(data, SRV_FIXED_BYTES));
      return new LinkRecord(srv.getName(), Type.SRV, fixed, srv.getTarget());
    }
    return new LinkRecord(record.getName(), record.getType(), Bytes.wrap(data), null);
  }

  static LinkRecord pointer(Name name, Name target) {
    return new LinkRecord(name, Type.PTR, Bytes.EMPTY, target);
  }

  /** Creates an NSEC record, which asserts that a name has only the given types (section 6.1). */
  static LinkRecord negative(Name name, int[] types) {
    return negative(name, new NSECRecord(name, DClass.IN, 0, name, types).rdataToWireCanonical());
  }

  /** Parses NSEC data. Skips the Next Domain Name field, which is unused and may be compressed. */
  static LinkRecord negative(Name name, byte[] data) {
    int at = 0;
    while (at < data.length && data[at] > 0) {
      at += 1 + data[at];
    }
    boolean pointer = at < data.length && data[at] < 0;
    int bitmap = Math.min(data.length, at + (pointer ? 2 : 1));
    return new LinkRecord(
        name, Type.NSEC, Bytes.wrap(Arrays.copyOfRange(data, bitmap, data.length)), null);
  }

  /** Returns whether one responder owns the whole RRset. In DNS-SD, only PTR records are shared. */
  boolean isUnique() {
    return type != Type.PTR;
  }

  boolean isAddress() {
    return type == Type.A || type == Type.AAAA;
  }

  /** Returns the address of an A or AAAA record, or empty if the data is malformed. */
  Optional<InetAddress> address() {
    try {
      return Optional.of(InetAddress.getByAddress(data.toByteArray()));
    } catch (UnknownHostException _) {
      return Optional.empty();
    }
  }

  /** Returns the weight of an SRV record. */
  int weight() {
    return ByteBuffer.wrap(data.toByteArray()).getChar(SRV_FIXED_BYTES - 4);
  }

  /** Returns the port of an SRV record. */
  int port() {
    return ByteBuffer.wrap(data.toByteArray()).getChar(SRV_FIXED_BYTES - 2);
  }

  /** Returns the TTL recommended by section 10. */
  int ttlSeconds() {
    return type == Type.PTR || type == Type.TXT ? OTHER_TTL_SECONDS : HOST_TTL_SECONDS;
  }

  LinkRecord renamed(UnaryOperator<Name> names) {
    return new LinkRecord(
        names.apply(name), type, data, target == null ? null : names.apply(target));
  }

  private byte[] uncompressedData() {
    DNSOutput out = new DNSOutput();
    out.writeByteArray(data.toByteArray());
    if (target != null) {
      target.toWire(out, null);
    }
    return out.toByteArray();
  }
}
