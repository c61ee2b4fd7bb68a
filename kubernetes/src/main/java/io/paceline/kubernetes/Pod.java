package io.paceline.kubernetes;

/** Identifies a pod. A pod that replaces another one of the same name has a new {@code uid}. */
record Pod(String namespace, String name, String uid) {
  @Override
  public String toString() {
    return namespace + "/" + name;
  }
}
