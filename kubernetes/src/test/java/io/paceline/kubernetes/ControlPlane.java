package io.paceline.kubernetes;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** An API server on loopback, as the tests control it. The test plays the kubelet. */
interface ControlPlane {
  int port();

  Path caFile();

  /** Returns a token of the account {@code agent} or {@code stranger}. */
  String token(String account) throws IOException, InterruptedException;

  void create(TestPod pod) throws IOException, InterruptedException;

  /** Sets the status and the annotations. */
  void update(TestPod pod) throws IOException, InterruptedException;

  /**
   * With a grace period, the pod stays terminating, because no kubelet confirms that it has
   * stopped.
   */
  void delete(TestPod pod, int graceSeconds) throws IOException, InterruptedException;

  /** Returns the reason and the message of each event on a pod. */
  List<String> events(TestPod pod) throws IOException, InterruptedException;

  /** Returns the types of a pod's conditions that are true. */
  List<String> conditions(TestPod pod) throws IOException, InterruptedException;

  void createNode(String name) throws IOException, InterruptedException;

  void deleteNode(String name) throws IOException, InterruptedException;
}
