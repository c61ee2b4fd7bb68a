package io.paceline.simulator.wan;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.VirtualNode;
import io.paceline.wan.config.WanLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that removed instances do not reappear. An instance may be listed only under its own
 * datacenter, and must never be imported back into that datacenter. Once a member has seen an
 * instance removed, the instance may reappear only if it existed at its origin after the removal.
 * An imported copy must not outlive the original by more than the stale time. Instance IDs must be
 * unique across the simulation.
 */
final class NothingReturns implements WanChecker {
  /**
   * The worst-case detection time, when the links of the longest route time out one after another.
   */
  private static final Duration DETECTION =
      Duration.ofNanos(WanLimits.HOPS * WanLimits.TIMEOUT_NANOS);

  private final Federation federation;
  private final Duration staleTime;

  // These collections are never iterated, so hash order cannot affect a run.
  private final Map<String, Site> origins = new HashMap<>();
  private final Set<String> removedAtOrigin = new HashSet<>();
  private final Set<String> returnedAtOrigin = new HashSet<>();
  private final Map<String, Duration> lastAtOrigin = new HashMap<>();
  private final Map<WanMember, Map<String, Duration>> removals = new HashMap<>();

  NothingReturns(Federation federation, Duration staleTime) {
    this.federation = federation;
    this.staleTime = staleTime;
  }

  @Override
  public void onCatalogChanged(VirtualNode node, CatalogSnapshot before, CatalogSnapshot after) {
    noteAtOrigin(node, before);
    noteAtOrigin(node, after);
    if (federation.member(node).config.isCandidate()) {
      // Track instances that reappear at their origin. This happens because a pool serves a
      // restarted member's old services until it receives the new log.
      List<String> had = ids(before);
      List<String> has = ids(after);
      has.stream()
          .filter(id -> !had.contains(id) && removedAtOrigin.contains(id))
          .forEach(returnedAtOrigin::add);
      had.stream().filter(id -> !has.contains(id)).forEach(removedAtOrigin::add);
    }
  }

  @Override
  public void onStopping(VirtualNode node) {
    noteAtOrigin(node, node.catalog());
    removals.remove(federation.member(node));
  }

  private void noteAtOrigin(VirtualNode node, CatalogSnapshot catalog) {
    WanMember member = federation.member(node);
    if (member.config.isCandidate()) {
      for (String id : ids(catalog)) {
        origins.put(id, member.site);
        lastAtOrigin.put(id, federation.simulation.now());
      }
    }
  }

  private void noteAllOrigins() {
    federation.simulation.nodes().stream()
        .filter(VirtualNode::isUp)
        .forEach(node -> noteAtOrigin(node, node.catalog()));
  }

  @Override
  public void onImportsChanged(WanMember member, List<RemoteDatacenter> before) {
    Map<String, Duration> removed = removals.computeIfAbsent(member, key -> new HashMap<>());
    for (RemoteDatacenter remote : member.datacenters()) {
      if (before.contains(remote)) {
        continue;
      }
      List<String> shown = ids(remote.catalog());
      shown.forEach(id -> check(member, remote, id, removed.remove(id)));
      before.stream()
          .filter(earlier -> earlier.name().equals(remote.name()) && remote.freshness().isCurrent())
          .flatMap(earlier -> ids(earlier.catalog()).stream())
          .filter(id -> !shown.contains(id))
          .forEach(id -> removed.put(id, federation.simulation.now()));
    }
    // Discard the removals recorded for an expired datacenter, because it will be re-imported from
    // scratch.
    removed
        .keySet()
        .removeIf(
            id ->
                member
                    .view(requireNonNull(origins.get(id)))
                    .filter(remote -> !remote.freshness().isUnknown())
                    .isEmpty());
  }

  private void check(
      WanMember member, RemoteDatacenter remote, String id, @Nullable Duration removedAt) {
    Site origin = origins.get(id);
    if (origin == null || origin.has(member) || !origin.datacenter().equals(remote.name())) {
      throw federation.broken(member, "imports " + id + " of " + origin + " from " + remote.name());
    }
    if (removedAt != null && !returnedAtOrigin.contains(id)) {
      noteAllOrigins();
      if (lastAtOrigin(id).compareTo(removedAt) < 0) {
        throw federation.broken(member, id + " has returned after its removal");
      }
    }
  }

  @Override
  public void onSecond(Simulation simulation) {
    noteAllOrigins();
    Duration oldest = simulation.now().minus(staleTime).minus(DETECTION);
    for (WanMember member : federation.members()) {
      for (RemoteDatacenter remote : member.datacenters()) {
        for (String id : ids(remote.catalog())) {
          if (lastAtOrigin(id).compareTo(oldest) < 0) {
            throw federation.broken(member, id + " has outlived the stale time");
          }
        }
      }
    }
  }

  private Duration lastAtOrigin(String id) {
    return requireNonNull(lastAtOrigin.get(id));
  }

  private static List<String> ids(CatalogSnapshot catalog) {
    List<String> ids = new ArrayList<>();
    catalog
        .services()
        .forEach(view -> view.entries().forEach(each -> ids.add(each.instance().id())));
    return ids;
  }
}
