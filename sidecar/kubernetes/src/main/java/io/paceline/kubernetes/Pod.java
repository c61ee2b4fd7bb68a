package io.paceline.kubernetes;

/** Identifies a pod. A pod that is recreated under the same name gets a new {@code uid}. */
record Pod(String namespace, String name, String uid) {
  @Override
  public String toString() {
    return namespace + "/" + name;
  }
}
