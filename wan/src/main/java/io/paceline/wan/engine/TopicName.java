package io.paceline.wan.engine;

/**
 * One service of one datacenter, as another datacenter may see it. All names are in lower case.
 *
 * @param reader the datacenter that imports it; a gateway in transit keeps a copy for each reader
 */
record TopicName(String datacenter, String service, String reader) {
  /**
   * The service name of the directory: the topic whose keys are the names of all exported services.
   */
  static final String DIRECTORY = "*";

  boolean isDirectory() {
    return service.equals(DIRECTORY);
  }
}
