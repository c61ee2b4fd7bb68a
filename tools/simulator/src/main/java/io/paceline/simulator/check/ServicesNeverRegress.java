package io.paceline.simulator.check;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.simulator.Checker;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.VirtualNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that an instance stays in its owner's catalog until it is deregistered, and that replicas
 * never regress. Each registration and deregistration is assigned a revision number, and the
 * revision visible at a replica must never decrease.
 *
 * <p>An owner without a data directory loses its epoch on restart, and replicas keep showing its
 * previous run until it learns of the higher epoch. For such an owner, revisions are compared only
 * within a single run.
 *
 * <p>A replica may hide a failed owner's instances and later restore them, but must not revert to
 * older records.
 */
public final class ServicesNeverRegress implements Checker {
  private record Key(String owner, String id) {}

  private record Revision(long number, ServiceInstance instance) {}

  private final Simulation simulation;
  private final Map<Key, List<Revision>> history = new HashMap<>();
  private final Map<Key, Long> removed = new HashMap<>();

  /** For each owner without persistence, the last revision of its previous runs. */
  private final Map<String, Long> forgotten = new HashMap<>();

  private final PerNode<Map<Key, Long>> seen = new PerNode<>(HashMap::new);
  private long revisions;

  public ServicesNeverRegress(Simulation simulation) {
    this.simulation = simulation;
  }

  @Override
  public void onStarted(VirtualNode node) {
    seen.forget(node);
    if (!simulation.options().dataDirectories()) {
      forgotten.put(node.name(), revisions);
    }
  }

  @Override
  public void onCommand(VirtualNode node, Command command) {
    if (command instanceof Command.Register register) {
      ServiceInstance instance = register.instance();
      history
          .computeIfAbsent(new Key(node.name(), instance.id()), key -> new ArrayList<>())
          .add(new Revision(++revisions, instance));
      requireOwn(node);
    } else if (command instanceof Command.Deregister deregister) {
      removed.put(new Key(node.name(), deregister.id()), ++revisions);
      requireOwn(node);
    }
  }

  @Override
  public void onSecond(Simulation all) {
    for (VirtualNode node : all.nodes()) {
      if (node.isUp()) {
        requireOwn(node);
      }
    }
  }

  /** Checks that an owner that has not left sees exactly the instances that it registered. */
  private void requireOwn(VirtualNode node) {
    if (!node.localMember().status().isUp()) {
      return;
    }
    Map<String, ServiceInstance> registered = new TreeMap<>();
    node.services().forEach(instance -> registered.put(instance.id(), instance));
    Map<String, ServiceInstance> shown = new TreeMap<>();
    for (ServiceView view : node.catalog().services()) {
      for (ServiceEntry entry : view.entries()) {
        if (entry.node().name().equals(node.name())) {
          shown.put(entry.instance().id(), entry.instance());
        }
      }
    }
    if (!shown.equals(registered)) {
      throw simulation.broken(node, "has registered " + registered + " and shows " + shown);
    }
  }

  @Override
  public void onCatalogChanged(VirtualNode node, CatalogSnapshot before, CatalogSnapshot after) {
    if (after.version() <= before.version()) {
      throw simulation.broken(
          node, "its catalog changed from version " + before.version() + " to " + after.version());
    }
    for (ServiceView view : after.services()) {
      if (isNew(view, before)) {
        view.entries().forEach(entry -> requireNotOlder(node, entry.instance()));
      }
    }
    for (ServiceView view : before.services()) {
      if (isNew(view, after)) {
        view.entries().forEach(entry -> recordRemoval(node, entry.instance(), after));
      }
    }
  }

  /**
   * Returns whether the service has changed. Comparing references is enough, because a catalog
   * replaces a service's view if and only if the service changes.
   */
  @SuppressWarnings("ReferenceEquality")
  private static boolean isNew(ServiceView view, CatalogSnapshot other) {
    return view != other.service(view.service());
  }

  private void requireNotOlder(VirtualNode node, ServiceInstance instance) {
    Key key = new Key(instance.node().orElseThrow(), instance.id());
    long number = number(node, key, instance);
    Long last = seen.of(node).put(key, number);
    if (last != null && number < last && !mayBeFromPurgedLog(key, instance)) {
      throw simulation.broken(
          node, "shows " + instance + ", revision " + number + ", after it had seen " + last);
    }
  }

  /**
   * Returns whether the record may come from a purged log. The same record may have been registered
   * in several runs.
   */
  private boolean mayBeFromPurgedLog(Key key, ServiceInstance instance) {
    long lastForgotten = forgotten.getOrDefault(key.owner, 0L);
    return history.getOrDefault(key, List.of()).stream()
        .anyMatch(r -> r.number <= lastForgotten && r.instance.equals(instance));
  }

  /** Returns the latest matching revision, since the same record can be registered repeatedly. */
  private long number(VirtualNode node, Key key, ServiceInstance instance) {
    List<Revision> revised = history.getOrDefault(key, List.of());
    for (int i = revised.size() - 1; i >= 0; i--) {
      if (revised.get(i).instance.equals(instance)) {
        return revised.get(i).number;
      }
    }
    throw simulation.broken(node, "shows an instance that was never registered: " + instance);
  }

  /**
   * Records a removal. An instance that vanished while its owner was up has been deregistered, so
   * it must not come back.
   */
  private void recordRemoval(VirtualNode node, ServiceInstance instance, CatalogSnapshot after) {
    Key key = new Key(instance.node().orElseThrow(), instance.id());
    boolean shown =
        // Search all services, since the instance may have moved to another one.
        after.services().stream()
            .flatMap(view -> view.entries().stream())
            .anyMatch(entry -> isOf(key, entry.instance()));
    boolean ownerUp =
        node.member(key.owner)
            .filter(owner -> owner.status().isUp() && !owner.crashed())
            .isPresent();
    Long deregistered = removed.get(key);
    if (!shown && ownerUp && deregistered != null) {
      seen.of(node).merge(key, seen.of(node).getOrDefault(key, 0L) + 1, Math::max);
    }
  }

  private static boolean isOf(Key key, ServiceInstance instance) {
    return instance.node().orElseThrow().equals(key.owner) && instance.id().equals(key.id);
  }
}
