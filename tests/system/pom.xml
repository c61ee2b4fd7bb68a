<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.paceline</groupId>
    <artifactId>paceline-parent</artifactId>
    <version>0.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>kubernetes-tests</artifactId>
  <name>Paceline in Kubernetes</name>
  <description>Runs the Helm chart and its guide in a real cluster</description>

  <properties>
    <module.name>io.paceline.tools.kubernetes</module.name>
    <!-- No module depends on this one, and it has only tests. -->
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <maven.source.skip>true</maven.source.skip>
    <cyclonedx.skip>true</cyclonedx.skip>
  </properties>

  <dependencies>
    <dependency>
      <!-- So that its jar is built first. -->
      <groupId>io.paceline</groupId>
      <artifactId>paceline-sidecar</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>paceline-test-support</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- ChartFeaturesIT runs its applications in pods. -->
      <groupId>io.paceline</groupId>
      <artifactId>paceline-example-spring</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dnsjava</groupId>
      <artifactId>dnsjava</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.google.errorprone</groupId>
      <artifactId>error_prone_annotations</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- KubernetesIT builds the image from the packaged sidecar. -->
        <artifactId>maven-failsafe-plugin</artifactId>
        <executions>
          <execution>
            <id>packaged-jar</id>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
