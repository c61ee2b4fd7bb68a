package io.paceline.dns.internal.wire;

import static io.paceline.dns.internal.wire.IndexedResponse.RECORD_HEADER_BYTES;

import io.paceline.dns.internal.records.DnsResponse;
import io.paceline.dns.internal.wire.IndexedResponse.Answer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.Section;

/**
 * Chooses the records of one response so that it fits a size limit. If space runs out, additional
 * records are dropped first, without setting TC; only then is the answer section truncated (RFC
 * 2181 section 9). Not thread-safe.
 *
 * <p>Answers are shuffled for each response. If they do not all fit, each client gets a stable
 * subset, and only the order varies. This matters for clients such as HAProxy, which removes any
 * server that is missing from a response.
 */
public final class ResponseWriter {
  private final IndexedResponse records;
  private final int maxBytes;
  private final long serial;
  private final RandomGenerator random;

  /** Creates a writer. The catalog's version becomes the serial number of any SOA record. */
  public ResponseWriter(
      IndexedResponse records, int maxBytes, long catalogVersion, RandomGenerator random) {
    this.records = records;
    this.maxBytes = maxBytes;
    this.serial = catalogVersion & 0xffff_ffffL;
    this.random = random;
  }

  /**
   * Encodes all answers, or returns null if they exceed the size limit or the answer limit.
   *
   * @param empty the header, question and OPT record of the response. It is not modified
   */
  public byte @Nullable [] writeAll(Message empty) {
    List<Answer> all = records.answers();
    if (all.size() > Math.min(records.response().limit(), maxBytes / RECORD_HEADER_BYTES)) {
      return null;
    }
    List<Answer> order = IndexedResponse.shuffled(all, random);
    Message message = message(empty, order, records.additional(order));
    byte[] wire = DnsCodec.encode(message, maxBytes);
    Header written = DnsCodec.header(wire);
    if (written.getFlag(Flags.TC)) {
      return null;
    }
    // If some additional records don't fit, use a fixed order so the same ones are always omitted.
    return written.getCount(Section.ADDITIONAL) < message.getHeader().getCount(Section.ADDITIONAL)
        ? encode(empty, order, records.additional(all))
        : wire;
  }

  /**
   * Encodes as many answers as both limits allow. TC is set if the size limit is the stricter one.
   *
   * @param empty the header, question and OPT record of the response. It is not modified
   * @param offset the start of this client's subset; see {@code SubsetOffset}
   */
  public byte[] writeSubset(Message empty, double offset) {
    int wanted = Math.min(records.answers().size(), records.response().limit());
    List<Answer> kept =
        fitting(empty, records.subset(offset, Math.min(wanted, maxBytes / RECORD_HEADER_BYTES)));
    boolean truncated = kept.size() < wanted;
    List<Answer> order = IndexedResponse.shuffled(kept, random);
    if (!truncated) {
      return encode(empty, order, records.additional(kept));
    }
    Message message = message(empty, order, List.of());
    message.getHeader().setFlag(Flags.TC);
    return DnsCodec.encode(message, maxBytes);
  }

  /**
   * Encodes the answers with the additional records that fit. A {@linkplain
   * IndexedResponse#additional repeated address} is added only if there is room, because dnsjava
   * would drop the address together with all its copies.
   */
  private byte[] encode(Message empty, List<Answer> answers, List<Record> additional) {
    Set<Record> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    List<Record> distinct = new ArrayList<>();
    List<Record> copies = new ArrayList<>();
    additional.forEach(each -> (seen.add(each) ? distinct : copies).add(each));

    Message message = message(empty, answers, distinct);
    int room = copies.isEmpty() ? 0 : maxBytes - message.toWire().length;
    for (Record copy : copies) {
      room -= IndexedResponse.maxBytes(copy);
      if (room >= 0) {
        message.addRecord(copy, Section.ADDITIONAL);
      }
    }
    return DnsCodec.encode(message, maxBytes);
  }

  /**
   * Returns the longest prefix of the answers that fits. dnsjava would drop the whole RRset, and
   * leave nothing for clients that do not retry over TCP.
   *
   * <p>Each round measures the message, adds the answers that would fit even uncompressed, and then
   * tries one more.
   */
  private List<Answer> fitting(Message empty, List<Answer> answers) {
    int kept = 0;
    for (int tried = 0; tried <= answers.size(); tried = kept + 1) {
      int room = maxBytes - message(empty, answers.subList(0, tried), List.of()).toWire().length;
      if (room < 0) {
        break;
      }
      for (kept = tried; kept < answers.size() && answers.get(kept).maxBytes() <= room; kept++) {
        room -= answers.get(kept).maxBytes();
      }
    }
    return answers.subList(0, kept);
  }

  private Message message(Message empty, List<Answer> answers, List<Record> additional) {
    Message message = empty.clone();
    DnsResponse response = records.response();
    response.aliases().forEach(each -> message.addRecord(each, Section.ANSWER));
    answers.forEach(each -> message.addRecord(withSerial(each.record()), Section.ANSWER));
    response.authority().forEach(each -> message.addRecord(withSerial(each), Section.AUTHORITY));
    additional.forEach(each -> message.addRecord(each, Section.ADDITIONAL));
    return message;
  }

  /** Updates a cached SOA record, which outlives changes to other parts of the catalog. */
  private Record withSerial(Record record) {
    return record instanceof SOARecord soa && soa.getSerial() != serial
        ? new SOARecord(
            soa.getName(),
            soa.getDClass(),
            soa.getTTL(),
            soa.getHost(),
            soa.getAdmin(),
            serial,
            soa.getRefresh(),
            soa.getRetry(),
            soa.getExpire(),
            soa.getMinimum())
        : record;
  }
}
