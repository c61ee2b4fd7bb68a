<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.paceline</groupId>
    <artifactId>paceline-parent</artifactId>
    <version>0.1.0</version>
  </parent>

  <artifactId>paceline-wan</artifactId>
  <name>Paceline wan</name>
  <description>The links between datacenters: gateways, and the export and import of services</description>

  <properties>
    <module.name>io.paceline.wan</module.name>
    <test.processes>2</test.processes>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>paceline-gossip-core</artifactId>
    </dependency>
    <dependency>
      <!-- Provides the codec base classes, whose jar has different names in Netty 4.1 and 4.2. -->
      <groupId>io.netty</groupId>
      <artifactId>netty-handler</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.auto.value</groupId>
      <artifactId>auto-value-annotations</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- Keeps test dependencies out of builds that use -DskipTests. -->
      <id>tests</id>
      <activation>
        <property>
          <name>!skipTests</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.paceline</groupId>
          <artifactId>paceline-test-support</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.paceline</groupId>
          <artifactId>paceline-test-fakes</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.micrometer</groupId>
          <artifactId>micrometer-core</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <!-- For io.paceline.testing.TestCa. -->
          <groupId>io.netty</groupId>
          <artifactId>netty-pkitesting</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>

    <profile>
      <!-- The class path for .ci/fuzz. -->
      <id>fuzz</id>
      <dependencies>
        <dependency>
          <!-- The fuzzer; only on the class path of .ci/fuzz. -->
          <groupId>com.code-intelligence</groupId>
          <artifactId>jazzer</artifactId>
          <version>0.30.0</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
