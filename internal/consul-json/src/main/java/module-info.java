/** Consul's JSON as records, for Paceline's other modules. It has no API. Open for Gson. */
@SuppressWarnings("module") // Our other modules are compiled later.
open module io.paceline.consul.json {
  requires transitive com.google.gson;
  requires transitive io.paceline.catalog;

  exports io.paceline.consul.json to
      io.paceline,
      io.paceline.consul,
      io.paceline.http,
      io.paceline.sidecar;
}
