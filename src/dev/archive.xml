<?xml version="1.0" encoding="UTF-8"?>
<!-- Builds target/twinbox-VERSION.tar.gz from twinbox-dev.jar, and leaves its files in target/twinbox. mvn package runs this. -->
<project default="archive">
  <property name="home" value="${build}/twinbox"/>
  <property name="jar" value="${home}/libexec/twinbox-dev.jar"/>
  <property name="scripts" value="bin/twinbox,libexec/write-aot-cache"/>

  <!-- The builder's own settings, such as a database, must not reach these commands -->
  <property environment="env"/>
  <presetdef name="twinbox">
    <java jar="${jar}" fork="true" newenvironment="true" timeout="300000">
      <env key="PATH" value="${env.PATH}"/>
      <env key="LC_ALL" value="C.UTF-8"/>
      <jvmarg value="-XX:TieredStopAtLevel=1"/>
    </java>
  </presetdef>

  <macrodef name="load-classes">
    <attribute name="name"/>
    <attribute name="command"/>
    <sequential>
      <twinbox output="${build}/loaded-by-@{name}.log">
        <jvmarg value="-XX:DumpLoadedClassList=${build}/loaded-by-@{name}.txt"/>
        <arg line="@{command}"/>
      </twinbox>
    </sequential>
  </macrodef>

  <target name="archive">
    <delete dir="${home}"/>
    <copy file="src/dev/bin/twinbox" todir="${home}/bin"/>

    <!-- Java cannot archive the classes of nested jars -->
    <twinbox jar="${build}/twinbox-dev.jar" failonerror="true">
      <jvmarg value="-Djarmode=tools"/>
      <arg line="extract --destination"/>
      <arg value="${home}/libexec"/>
    </twinbox>

    <copy file="src/main/bin/write-aot-cache" todir="${home}/libexec"/>
    <chmod dir="${home}" includes="${scripts}" perm="755"/>

    <twinbox output="${home}/completion.sh" logError="true" failonerror="true">
      <arg value="completion"/>
    </twinbox>

    <!-- Lists the classes that bin/twinbox archives. If these commands cannot run here, the list is only shorter. -->
    <load-classes name="test" command="test examples/shop/topics/orders/billing topics/invoices"/>
    <load-classes name="check" command="check examples/shop/topics/orders/billing topics/invoices"/>
    <concat destfile="${home}/libexec/classes.txt">
      <fileset dir="${build}" includes="loaded-by-test.txt,loaded-by-check.txt"/>
      <filterchain>
        <!-- Only what every version of Java can read -->
        <tokenfilter>
          <containsregex pattern="^([^@# ]+|@lambda-proxy .*)( id: \d+)?$" replace="\1"/>
        </tokenfilter>
        <!-- The commands load many of the same classes -->
        <sortfilter reverse="true"/>
        <uniqfilter/>
      </filterchain>
    </concat>

    <tar destfile="${build}/twinbox-${version}.tar.gz" compression="gzip" longfile="posix">
      <tarfileset dir="${home}" prefix="twinbox-${version}" includes="${scripts}" filemode="755"/>
      <tarfileset dir="${home}" prefix="twinbox-${version}" excludes="${scripts}"/>
      <!-- Errors name pages of the manual, and the manual links to examples, manifests and source files -->
      <tarfileset dir="." prefix="twinbox-${version}" includes="*.md,LICENSE*,docs/**,deploy/**,examples/**,k8s/**,sql/**,src/**,topics/**"
                  excludes="**/.terraform/**,**/*.tfstate*,**/*.tfvars,**/*.env,deploy/provision.sh,src/main/bin/*"/>
      <tarfileset dir="." prefix="twinbox-${version}" includes="mkdocs.yml,.ci/release,.github/workflows/release.yaml"/>
      <tarfileset dir="." prefix="twinbox-${version}" includes="deploy/provision.sh,src/main/bin/*" filemode="755"/>
      <!-- At the same paths as in the source, so that one Dockerfile builds the image from either -->
      <tarfileset dir="." prefix="twinbox-${version}" includes="Dockerfile,.dockerignore"/>
      <tarfileset dir="${build}" prefix="twinbox-${version}/target" includes="twinbox.jar"/>
    </tar>
  </target>
</project>
