package io.paceline.kubernetes;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Holds a bounded number of annotated pods for one node. To keep one namespace from starving the
 * others, a namespace can only add a pod while its pod count is below the remaining capacity. Not
 * thread-safe.
 */
final class NodePods {
  /** The limit on annotated pods, which is nine times the kubelet's default pod limit. */
  static final int PODS_MAX = 1000;

  private record Key(String namespace, String name) {}

  private final Map<Key, List<PodService>> pods = new HashMap<>();

  /**
   * Replaces the services of a pod. A pod without services is removed.
   *
   * @return false if the pod is new and its namespace has reached its limit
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
