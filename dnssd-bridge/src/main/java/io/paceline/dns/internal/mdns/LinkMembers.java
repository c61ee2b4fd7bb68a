package io.paceline.dns.internal.mdns;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.HostAndPort;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.dns.internal.records.IpAddress;
import io.paceline.dns.internal.records.Labels;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.TXTRecord;

/**
 * Publishes a gossip address as a {@code _paceline._tcp.local} instance and discovers other
 * instances on the same link (Serf: {@code -discover}). The records contain only the address, the
 * port and a random name, so they reveal nothing about the cluster or its key.
 *
 * <p>The member's {@link MdnsDriver} sends the records, because a second responder would take some
 * of the unicast queries for the first. Thread-safe.
 */
public final class LinkMembers {
  static final Name TYPE = Name.fromConstantString("_paceline._tcp.local.");

  /**
   * The publish timeout. The driver takes up to 2 s to notice a new address, and probing takes up
   * to 1 s (RFC 6762 section 8.1).
   */
  private static final Duration PUBLISH_TIMEOUT = Duration.ofSeconds(5);

  private final Supplier<InetSocketAddress> advertised;
  private final Name host;
  private final Name instance;

  // guarded by this
  private @Nullable InetSocketAddress published;
  private List<LinkAddress> subnets = List.of();
  private boolean closed;

  /** Prepares to publish a node's advertised address, which may change. */
  public LinkMembers(Supplier<InetSocketAddress> advertised) {
    this.advertised = advertised;
    String label =
        Publications.HOST_PREFIX + HexFormat.of().toHexDigits(new SecureRandom().nextLong());
    host = requireNonNull(Labels.prepend(label, Publication.LOCAL));
    instance = requireNonNull(Labels.prepend(label, TYPE));
  }

  InetSocketAddress advertised() {
    return advertised.get();
  }

  /** Returns the records for a link, which are none unless it has the address. */
  List<Publication> publications(InetSocketAddress self, MdnsLink link) {
    if (link.addresses().stream().noneMatch(each -> each.address().equals(self.getAddress()))) {
      return List.of();
    }
    IpAddress ip = new IpAddress(Bytes.wrap(self.getAddress().getAddress()));
    List<LinkRecord> records =
        List.of(
            LinkRecord.pointer(TYPE, instance),
            LinkRecord.of(new SRVRecord(instance, DClass.IN, 0, 0, 0, self.getPort(), host)),
            LinkRecord.of(new TXTRecord(instance, DClass.IN, 0, "")), // RFC 6763 section 6.1
            LinkRecord.pointer(Publications.ALL_TYPES, TYPE));
    return List.of(
        new Publication(host, List.of(LinkRecord.of(ip.record(host, 0)))),
        new Publication(instance, records));
  }

  /** Records whether one of the links has finished probing the records for this address. */
  synchronized void update(InetSocketAddress self, List<MdnsLink> links) {
    Optional<MdnsLink> ready =
        links.stream().filter(link -> link.established().containsKey(instance)).findFirst();
    published = ready.isPresent() ? self : null;
    subnets = ready.map(MdnsLink::addresses).orElse(List.of());
    notifyAll();
  }

  synchronized void onClosed() {
    closed = true;
    notifyAll();
  }

  /**
   * Returns the published addresses, including the local one. This method waits until the local
   * address is published, so if two processes start together, at least one finds the other.
   *
   * @throws IOException if the interface cannot be used
   */
  public List<HostAndPort> find(InetSocketAddress self) throws IOException, InterruptedException {
    // A closed driver leaves no subnets, from which the query then accepts no response.
    return new MemberQuery(self, awaitPublished(self)).run();
  }

  private synchronized List<LinkAddress> awaitPublished(InetSocketAddress self)
      throws IOException, InterruptedException {
    long deadlineNanos = System.nanoTime() + PUBLISH_TIMEOUT.toNanos();
    while (!closed && !self.equals(published)) {
      long leftNanos = deadlineNanos - System.nanoTime();
      if (leftNanos <= 0) {
        throw new IOException(
            "mDNS is not available on an interface with the advertised address "
                + DisplayText.of(self.getAddress()));
      }
      TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
    }
    return closed ? List.of() : subnets;
  }
}
