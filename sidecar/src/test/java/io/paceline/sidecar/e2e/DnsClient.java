package io.paceline.sidecar.e2e;

import io.paceline.testing.agent.RunningAgent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;

/** Queries an agent using dnsjava. Queries throw an exception if the agent doesn't respond. */
enum DnsClient {
  UDP,
  TCP;

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  Message query(RunningAgent agent, String name, int type) {
    return query(address(agent), name, type);
  }

  Message query(InetSocketAddress server, String name, int type) {
    var resolver = new SimpleResolver(server);
    resolver.setTCP(this == TCP);
    resolver.setTimeout(TIMEOUT);
    try {
      Record question = Record.newRecord(Name.fromString(name, Name.root), type, DClass.IN);
      return resolver.send(Message.newQuery(question));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the RDATA of each answer record as a sorted list of strings. */
  List<String> answer(RunningAgent agent, String name, int type) {
    return answer(address(agent), name, type);
  }

  List<String> answer(InetSocketAddress server, String name, int type) {
    return query(server, name, type).getSection(Section.ANSWER).stream()
        .map(Record::rdataToString)
        .sorted()
        .toList();
  }

  private static InetSocketAddress address(RunningAgent agent) {
    return new InetSocketAddress(agent.dns()[0], Integer.parseInt(agent.dns()[1]));
  }
}
