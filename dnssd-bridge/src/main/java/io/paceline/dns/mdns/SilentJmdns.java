package io.paceline.dns.mdns;

import java.io.IOException;
import java.net.InetAddress;
import java.net.MulticastSocket;
import java.util.List;
import javax.jmdns.impl.DNSIncoming;
import javax.jmdns.impl.JmDNSImpl;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * JmDNS without its responder, for which it has no switch. That responder claims a host name,
 * answers every address query on the link, and shuts JmDNS down on a query with a small EDNS size.
 */
final class SilentJmdns extends JmDNSImpl {
  private static final Logger log = LoggerFactory.getLogger(SilentJmdns.class);

  /** JmDNS has no limit of its own. This one leaves eight records for each import. */
  private static final int CACHE_RECORDS_MAX = 8 * ImportCandidates.MAX;

  /** Counting the records copies the cache. */
  private static final int PACKETS_PER_COUNT = 32;

  // No initializers: the superclass's constructor starts the threads that use these.
  private volatile @Nullable Thread reader;
  private volatile boolean failed;
  private volatile @Nullable List<String> browsed;
  private int packets;
  private boolean warned;

  SilentJmdns(InetAddress address, List<String> browsed) throws IOException {
    // JmDNS clears its cache when the link has a host of this name. No host name has an underscore.
    super(address, "paceline_browser");
    this.browsed = browsed;
  }

  /** Whether a socket has failed, or an exception has ended the thread that reads packets. */
  boolean hasFailed() {
    Thread thread = reader;
    return failed || (thread != null && !thread.isAlive());
  }

  /** Only the reading thread calls this, before each packet. */
  @Override
  public MulticastSocket getSocket() {
    reader = Thread.currentThread();
    List<String> types = browsed;
    if (++packets % PACKETS_PER_COUNT == 0 && types != null && isOverfull()) {
      trim(types);
    }
    return super.getSocket();
  }

  private boolean isOverfull() {
    return getCache().allValues().size() > CACHE_RECORDS_MAX
        || getCache().size() > CACHE_RECORDS_MAX;
  }

  /** Evicts the names outside the browsed types, or all if the flood is of those types. */
  private void trim(List<String> types) {
    if (!warned) {
      warned = true;
      log.warn("more than {} mDNS records on the link; evicting some", CACHE_RECORDS_MAX);
    }
    getCache().keySet().removeIf(name -> types.stream().noneMatch(name::contains));
    if (isOverfull()) {
      getCache().clear();
    }
  }

  /** JmDNS would keep every type that it has seen, for its responder. */
  @Override
  public boolean registerServiceType(String type) {
    return false;
  }

  /** After its own recovery JmDNS resolves no more instances, so it is replaced instead. */
  @Override
  public void recover() {
    failed = true;
  }

  @Override
  public void startProber() {}

  @Override
  public void startCanceler() {}

  @Override
  public boolean waitForCanceled(long timeout) {
    return true;
  }

  @Override
  public void startResponder(DNSIncoming query, InetAddress address, int port) {
    respondToQuery(query); // sends nothing; JmDNS would collect queries until this call
  }
}
