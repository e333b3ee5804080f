<?xml version="1.0" encoding="UTF-8"?>
<!--
  The systems Quorate is compared with. Not a module of the root build: each peer needs a class path of its own
  (RheaKV brings an older jraft than Quorate's).
-->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.quorate.peers</groupId>
  <artifactId>peers</artifactId>
  <version>0.10.0</version>
  <packaging>pom</packaging>
  <name>Quorate peers</name>
  <description>Servers and clients of the systems that Quorate is compared with.</description>

  <modules>
    <module>load</module>
    <module>rhea</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <picocli.version>4.7.7</picocli.version>
    <rheakv.version>1.3.15.bugfix</rheakv.version>
    <ycsb.version>0.17.0</ycsb.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.quorate.peers</groupId><artifactId>peers-load</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>site.ycsb</groupId><artifactId>core</artifactId><version>${ycsb.version}</version></dependency>
      <!-- YCSB's own version writes its logs with javax.xml.bind, which the JDK does not have. -->
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId><version>3.7.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version>
          <configuration>
            <!-- classfile: libraries name annotations that they do not bring along. -->
            <compilerArgs><arg>-Xlint:all,-processing,-serial,-options,-classfile</arg><arg>-Werror</arg></compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version>
          <executions>
            <execution>
              <id>flat-lib</id><phase>package</phase>
              <goals><goal>copy-dependencies</goal></goals>
              <configuration>
                <includeScope>runtime</includeScope>
                <outputDirectory>${project.build.directory}/lib</outputDirectory>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId><version>3.12.0</version>
          <configuration>
            <java>
              <palantirJavaFormat><version>2.103.0</version><style>GOOGLE</style></palantirJavaFormat>
              <removeUnusedImports/>
            </java>
          </configuration>
          <executions>
            <execution><phase>verify</phase><goals><goal>check</goal></goals></execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId></plugin>
      <plugin><groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
