package io.paceline.dns.internal.mdns;

import io.paceline.common.internal.concurrent.OwnedThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.jmdns.JmDNS;
import javax.jmdns.ServiceInfo;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;
import org.xbill.DNS.Type;

/** Keeps an application's JmDNS in step with our {@link Publications}. Not thread-safe. */
final class JmdnsPublisher implements AutoCloseable {
  /**
   * How long JmDNS may keep its own SRV record after the goodbye. Until then, it would take that
   * record for a conflict, and rename an instance that returns with another port.
   */
  private static final long FORGET_NANOS = TimeUnit.SECONDS.toNanos(12);

  private static final Duration UNREGISTER_TIMEOUT = Duration.ofSeconds(10);

  private record Withdrawn(int port, long atNanos) {}

  private final JmDNS jmdns;
  private final Name localHost;
  private final RejectedInstances rejected = new RejectedInstances();
  private final Map<Name, ServiceInfo> registered = new HashMap<>();
  private final Map<Name, Withdrawn> withdrawn = new HashMap<>();
  private boolean hasPostponed;

  /** Creates a publisher for the instances whose SRV target is {@code localHost}. */
  JmdnsPublisher(JmDNS jmdns, Name localHost) {
    this.jmdns = jmdns;
    this.localHost = localHost;
  }

  /** Returns whether {@link #publish} must be called again, even if nothing changes. */
  boolean hasPostponed() {
    return hasPostponed;
  }

  void publish(Publications publications) throws IOException {
    Map<Name, ServiceInfo> wanted = translate(publications);
    unregister(
        registered.keySet().stream()
            .filter(name -> !differsOnlyInText(registered.get(name), wanted.get(name)))
            .toList());
    withdrawn.values().removeIf(each -> System.nanoTime() - each.atNanos > FORGET_NANOS);
    hasPostponed = false;
    for (Map.Entry<Name, ServiceInfo> each : wanted.entrySet()) {
      ServiceInfo info = each.getValue();
      ServiceInfo present = registered.get(each.getKey());
      Withdrawn earlier = withdrawn.get(each.getKey());
      if (present != null) {
        if (!Arrays.equals(present.getTextBytes(), info.getTextBytes())) {
          present.setText(info.getTextBytes());
        }
      } else if (earlier != null && earlier.port != info.getPort()) {
        hasPostponed = true;
      } else {
        jmdns.registerService(info);
        registered.put(each.getKey(), info);
      }
    }
  }

  private Map<Name, ServiceInfo> translate(Publications publications) {
    Map<Name, ServiceInfo> wanted = new LinkedHashMap<>();
    Map<String, String> reasons = new LinkedHashMap<>(publications.rejected());
    for (Publication instance : publications.instances()) {
      String label = Publication.firstLabel(instance.name());
      ServiceInfo info = toInfo(instance);
      if (!localHost.equals(instance.record(Type.SRV).target())) {
        reasons.put(label, "JmDNS publishes only its own address");
      } else if (!isEncodable(label) || !info.getName().equals(escape(label))) {
        reasons.put(label, "JmDNS would alter its name");
      } else {
        wanted.put(instance.name(), info);
      }
    }
    rejected.update(reasons);
    return wanted;
  }

  private static ServiceInfo toInfo(Publication instance) {
    Name type = new Name(instance.name(), 1);
    LinkRecord srv = instance.record(Type.SRV);
    String subtype =
        instance.records().stream()
            .filter(
                record -> record.type() == Type.PTR && record.name().labels() == type.labels() + 2)
            .map(record -> Publication.firstLabel(record.name()))
            .filter(JmdnsPublisher::isEncodable)
            .findFirst()
            .orElse("");
    return ServiceInfo.create(
        type.toString(),
        escape(Publication.firstLabel(instance.name())),
        escape(subtype),
        srv.port(),
        srv.weight(),
        /* priority= */ 0,
        instance.record(Type.TXT).data().toByteArray());
  }

  /** JmDNS writes each half of a surrogate pair by itself, and has no escape for a backslash. */
  private static boolean isEncodable(String label) {
    return !label.endsWith("\\") && label.codePoints().allMatch(Character::isBmpCodePoint);
  }

  private static String escape(String label) {
    return label.replace(".", "\\.");
  }

  private static boolean differsOnlyInText(@Nullable ServiceInfo a, @Nullable ServiceInfo b) {
    return a != null
        && b != null
        && a.getPort() == b.getPort()
        && a.getWeight() == b.getWeight()
        && a.getSubtype().equals(b.getSubtype());
  }

  /** Unregisters in parallel, because each call blocks for two seconds of goodbye packets. */
  private void unregister(List<Name> names) {
    OwnedThreads threads =
        new OwnedThreads(Thread.ofVirtual().name("paceline-jmdns-goodbye").factory());
    Map<Name, ServiceInfo> leaving = new HashMap<>();
    names.forEach(name -> leaving.put(name, registered.remove(name)));
    leaving
        .values()
        .forEach(info -> threads.newThread(() -> jmdns.unregisterService(info)).start());
    threads.join(UNREGISTER_TIMEOUT);
    leaving.forEach(
        (name, info) -> withdrawn.put(name, new Withdrawn(info.getPort(), System.nanoTime())));
  }

  @Override
  public void close() {
    unregister(List.copyOf(registered.keySet()));
  }
}
