package io.paceline.kubernetes;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Controls an API server running on loopback. The test acts as the kubelet. */
interface ControlPlane {
  int port();

  Path caFile();

  /** Returns a token for the {@code agent} or {@code stranger} service account. */
  String token(String account) throws IOException, InterruptedException;

  void create(TestPod pod) throws IOException, InterruptedException;

  /** Updates the pod's status and annotations. */
  void update(TestPod pod) throws IOException, InterruptedException;

  /**
   * Deletes the pod. With a nonzero grace period it stays terminating, because there is no kubelet
   * to confirm that it has stopped.
   */
  void delete(TestPod pod, int graceSeconds) throws IOException, InterruptedException;

  /** Returns the reason and the message of each event on a pod. */
  List<String> events(TestPod pod) throws IOException, InterruptedException;

  /** Returns the type of each pod condition whose status is true. */
  List<String> conditions(TestPod pod) throws IOException, InterruptedException;

  void createNode(String name) throws IOException, InterruptedException;

  void deleteNode(String name) throws IOException, InterruptedException;
}
