package io.paceline.dns.internal.mdns;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.HostAndPort;
import io.paceline.common.internal.concurrent.OwnedThreads;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.dns.internal.records.IpAddress;
import io.paceline.dns.internal.records.Labels;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.Selector;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.TXTRecord;

/**
 * Publishes a gossip address as a {@code _paceline._tcp.local} instance and discovers other
 * instances on the same link (Serf: {@code -discover}). The records contain only the address, the
 * port and a random name, so they reveal nothing about the cluster or its key. Thread-safe.
 */
public final class LinkMembers implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(LinkMembers.class);

  static final Name TYPE = Name.fromConstantString("_paceline._tcp.local.");

  /** The interface polling interval. Java has no notifications for interface changes. */
  private static final long POLL_MILLIS = 2_000;

  /** The publish timeout. On a usable interface, probing takes up to 1 s (RFC 6762 section 8.1). */
  private static final Duration PUBLISH_TIMEOUT = Duration.ofSeconds(5);

  private final InetSocketAddress self;
  private final List<Publication> publications;
  private final long startNanos = System.nanoTime();
  private final Selector selector;
  private final MdnsLink link;
  private final OwnedThreads thread = new OwnedThreads("paceline-mdns-seeds");
  private final CountDownLatch published = new CountDownLatch(1);

  private volatile List<LinkAddress> subnets = List.of();
  private volatile boolean closed;
  private long nextPoll; // confined to the thread

  /** Starts publishing on the interface that has this address. */
  public LinkMembers(InetSocketAddress self) throws IOException {
    this.self = self;
    publications = publications(self);
    selector = Selector.open();
    link = new MdnsLink(self.getAddress(), selector, this::now, (from, message) -> {});
    thread.newThread(this::run).start();
  }

  private static List<Publication> publications(InetSocketAddress self) {
    String label =
        Publications.HOST_PREFIX + HexFormat.of().toHexDigits(new SecureRandom().nextLong());
    Name host = requireNonNull(Labels.prepend(label, Publication.LOCAL));
    Name instance = requireNonNull(Labels.prepend(label, TYPE));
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

  /** Returns the published address. */
  public InetSocketAddress self() {
    return self;
  }

  /**
   * Returns the published addresses, including the local one. This method waits until the local
   * address is published, so if two processes start together, at least one finds the other.
   *
   * @throws IOException if the interface cannot be used
   */
  public List<HostAndPort> find() throws IOException, InterruptedException {
    if (!published.await(PUBLISH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS) || subnets.isEmpty()) {
      throw new IOException(
          "mDNS is not available on an interface with the advertised address "
              + DisplayText.of(self.getAddress()));
    }
    return new MemberQuery(self, subnets).run();
  }

  private long now() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
  }

  private void run() {
    try (selector;
        link) {
      long deadline = 0;
      while (!closed) {
        try {
          selector.select(
              key -> ((Runnable) key.attachment()).run(), Math.max(1, deadline - now()));
          deadline = runTimers();
        } catch (OutOfMemoryError e) {
          deadline = now() + POLL_MILLIS;
        }
      }
    } catch (IOException e) {
      log.error(
          "could not wait for mDNS packets; this member is no longer published until it is restarted",
          e);
    } finally {
      subnets = List.of();
    }
  }

  /** Runs any timers that are due and returns the next deadline. */
  private long runTimers() {
    if (now() >= nextPoll) {
      nextPoll = now() + POLL_MILLIS;
      if (link.poll(new HashSet<>())) {
        link.publish(publications, Set.of());
      }
      subnets = link.addresses();
    }
    long deadline = Math.min(nextPoll, link.runTimers());
    if (link.established().size() == publications.size()) {
      published.countDown();
    }
    return deadline;
  }

  /** Sends goodbye packets and blocks until done. Idempotent. */
  @Override
  public void close() {
    closed = true;
    selector.wakeup();
    thread.join(Duration.ofSeconds(1));
  }
}
