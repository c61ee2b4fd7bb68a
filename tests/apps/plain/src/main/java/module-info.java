module app {
  requires io.paceline;
  requires java.naming;
  requires jdk.httpserver;
}
