package io.paceline.kubernetes;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The annotated pods of one node. Their number is limited, and a namespace may have no more pods
 * than it leaves room for, so that it cannot keep those of the others out. Not thread-safe.
 */
final class NodePods {
  /** Nine times the kubelet's default limit of all pods. */
  static final int PODS_MAX = 1000;

  private record Key(String namespace, String name) {}

  private final Map<Key, List<PodService>> pods = new HashMap<>();

  /**
   * Replaces the services of a pod. A pod without services is removed.
   *
   * @return false if the pod is new, and its namespace has no room for it
   */
  boolean put(String namespace, String name, List<PodService> services) {
    Key key = new Key(namespace, name);
    if (services.isEmpty()) {
      pods.remove(key);
    } else if (pods.containsKey(key) || hasRoom(namespace)) {
      pods.put(key, services);
    } else {
      return false;
    }
    return true;
  }

  private boolean hasRoom(String namespace) {
    long held = pods.keySet().stream().filter(key -> key.namespace.equals(namespace)).count();
    return held < PODS_MAX - pods.size();
  }

  List<PodService> services() {
    return pods.values().stream().flatMap(List::stream).toList();
  }
}
