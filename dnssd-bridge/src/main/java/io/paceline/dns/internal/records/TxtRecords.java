package io.paceline.dns.internal.records;

import io.paceline.catalog.Bytes;
import io.paceline.common.internal.validation.Names;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/** Creates TXT records from raw bytes, because the dnsjava constructor expects escaped text. */
public final class TxtRecords {
  /** The maximum length of a TXT string (RFC 1035 section 3.3). */
  static final int MAX_STRING_BYTES = 255;

  /** For meta keys with this prefix, only the value is returned, as in Consul. */
  private static final String VERBATIM_PREFIX = "rfc1035-";

  private TxtRecords() {}

  /** Creates a TXT record for each node metadata key (RFC 1464). */
  public static List<Record> of(Name owner, long ttl, Map<String, String> meta) {
    List<Record> records = new ArrayList<>(meta.size());
    meta.forEach((key, value) -> records.add(of(owner, ttl, strings(key, value))));
    return records;
  }

  private static List<Bytes> strings(String key, String value) {
    boolean verbatim = Names.lowerCase(key).startsWith(VERBATIM_PREFIX);
    String text = verbatim ? value : quoted(key) + "=" + value;
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    List<Bytes> strings = new ArrayList<>();
    for (int at = 0; at < utf8.length; at += MAX_STRING_BYTES) {
      int end = Math.min(utf8.length, at + MAX_STRING_BYTES);
      strings.add(Bytes.wrap(Arrays.copyOfRange(utf8, at, end)));
    }
    return strings;
  }

  /** Escapes backquotes and equals signs in a key with a backquote (RFC 1464 section 2). */
  private static String quoted(String key) {
    return key.replace("`", "``").replace("=", "`=");
  }

  /**
   * Creates a TXT record. An empty list is encoded as a single empty string (RFC 6763 section 6.1).
   */
  public static Record of(Name owner, long ttl, List<Bytes> strings) {
    ByteArrayOutputStream data = new ByteArrayOutputStream();
    for (Bytes string : strings.isEmpty() ? List.of(Bytes.EMPTY) : strings) {
      data.write(string.size());
      data.writeBytes(string.toByteArray());
    }
    return Record.newRecord(owner, Type.TXT, DClass.IN, ttl, data.toByteArray());
  }
}
