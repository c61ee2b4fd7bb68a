package io.paceline.examples;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.Type;

/** The demo's DNS queries for a service: SRV, and the TXT records that go with it. */
record SrvQuery(InetSocketAddress server, String name) {
  /**
   * The query timeout. The first query loads classes, which can take over 2 s on a busy machine.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Returns the equivalent {@code dig} command for this record type. */
  String digLine(int type) {
    return "dig @%s -p %s +short %s %s"
        .formatted(server.getAddress().getHostAddress(), server.getPort(), name, Type.string(type));
  }

  /** The answer as {@code dig +short} prints it, sorted. */
  List<String> answerLines(int type) {
    return ask(type).getSection(Section.ANSWER).stream().map(SrvQuery::line).sorted().toList();
  }

  /** dnsjava omits the quotes that dig puts around the strings of a TXT record. */
  private static String line(Record record) {
    return record instanceof TXTRecord txt
        ? "\"" + String.join("\" \"", txt.getStrings()) + "\""
        : record.rdataToString();
  }

  /** The ports of the instances in the response. A failed query throws. */
  List<Integer> ports() {
    return ask(Type.SRV).getSection(Section.ANSWER).stream()
        .filter(SRVRecord.class::isInstance)
        .map(record -> ((SRVRecord) record).getPort())
        .sorted()
        .toList();
  }

  private Message ask(int type) {
    try {
      SimpleResolver resolver = new SimpleResolver(server);
      resolver.setTimeout(TIMEOUT);
      Name question = Name.fromString(name + ".");
      return resolver.send(Message.newQuery(Record.newRecord(question, type, DClass.IN)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
