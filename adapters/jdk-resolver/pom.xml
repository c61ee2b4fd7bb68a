<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.paceline</groupId>
    <artifactId>paceline-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>jdk-resolver</artifactId>
  <name>Paceline jdk-resolver</name>
  <description>InetAddress finds services by name, on JDK 18 or newer</description>

  <properties>
    <module.name>io.paceline.resolver</module.name>
    <!--
      The release option would hide java.net.spi (JEP 418), added in JDK 18. The classes still target Java 17, so that
      the jar can be on the class path of any JVM that Paceline runs on.
    -->
    <maven.compiler.release />
    <maven.compiler.source>17</maven.compiler.source>
    <maven.compiler.target>17</maven.compiler.target>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>catalog</artifactId>
    </dependency>
    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>gossip-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>test-support</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>test-support-fakes</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <excludes>
            <!-- The compiler plugin records the option below here, with a path of the build machine. -->
            <exclude>META-INF/jpms.args</exclude>
          </excludes>
        </configuration>
      </plugin>
    </plugins>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-javadoc-plugin</artifactId>
          <configuration>
            <release>18</release>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>

  <profiles>
    <profile>
      <!--
        JDK 17 lacks the four SPI types, so it compiles against stubs, which are not packaged.
        The tests run on a newer JDK with the real ones; there they would fail on any difference.
      -->
      <id>signatures-of-jdk-18</id>
      <activation>
        <jdk>17</jdk>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <implicit>none</implicit>
              <compilerArgs combine.children="append">
                <arg>--patch-module=java.base=${project.basedir}/src/jdk18-api/java</arg>
              </compilerArgs>
            </configuration>
          </plugin>
        </plugins>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-javadoc-plugin</artifactId>
              <configuration>
                <release>17</release>
                <additionalOptions>
                  <additionalOption>--patch-module java.base=${project.basedir}/src/jdk18-api/java</additionalOption>
                </additionalOptions>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
  </profiles>
</project>
