package io.paceline.dns.internal.mdns;

import java.io.IOException;
import java.io.UncheckedIOException;
import javax.jmdns.impl.DNSOutgoing;
import javax.jmdns.impl.DNSQuestion;
import javax.jmdns.impl.DNSRecord;

/**
 * Multicasts questions followed by known answers, splitting them across packets as needed. Uses
 * JmDNS for encoding.
 */
final class QueryWriter {
  private interface Addition {
    /** Adds this item to a packet, or throws if the packet is full. */
    void addTo(DNSOutgoing packet) throws IOException;
  }

  private final MdnsOutbox outbox;
  private DNSOutgoing packet;

  QueryWriter(MdnsOutbox outbox) {
    this.outbox = outbox;
    packet = new DNSOutgoing(0, true, outbox.maxPacketBytes());
  }

  void addQuestion(DNSQuestion question) {
    add(out -> out.addQuestion(question), 0);
  }

  /**
   * Adds a known answer. If it spills into a new packet, sets the TC bit on the full packet to tell
   * responders that more known answers follow (RFC 6762 section 7.2).
   */
  void addKnownAnswer(DNSRecord record) {
    add(out -> out.addAnswer(record, 0), MdnsMessage.TRUNCATED);
  }

  private void add(Addition addition, int flagsIfFull) {
    try {
      addition.addTo(packet);
    } catch (IOException full) {
      packet.setFlags(flagsIfFull);
      flush();
      try {
        addition.addTo(packet);
      } catch (IOException e) {
        throw new UncheckedIOException("the link's packets are too small for one name", e);
      }
    }
  }

  /** Sends the current packet and starts a new one. */
  void flush() {
    outbox.multicast(packet.data());
    packet = new DNSOutgoing(0, true, outbox.maxPacketBytes());
  }
}
