<?xml version="1.0" encoding="UTF-8"?>
<!-- What a login can do in Hawtio: look at everything except the JVM's settings, run the operations, and start and stop routes.
     No message bodies, no heap dumps, no change of routes or loggers. io.twinbox.operate.Viewer narrows this for those who may only look,
     and adds the tracer in the local run. -->
<restrict>
  <!-- A link cannot run an operation. -->
  <http>
    <method>post</method>
  </http>
  <!-- A proxy, such as that of a cloud IDE, may serve the pages over HTTPS. -->
  <cors>
    <ignore-scheme/>
  </cors>
  <commands>
    <command>version</command>
    <command>list</command>
    <command>search</command>
    <command>read</command>
  </commands>
  <deny>
    <!-- They may hold passwords. -->
    <mbean>
      <name>java.lang:type=Runtime</name>
      <attribute>SystemProperties</attribute>
      <attribute>InputArguments</attribute>
    </mbean>
  </deny>
  <allow>
    <mbean>
      <name>io.twinbox:*</name>
      <operation>*</operation>
    </mbean>
    <mbean>
      <name>org.apache.camel:type=routes,*</name>
      <operation>start*</operation>
      <operation>stop*</operation>
      <operation>suspend*</operation>
      <operation>resume*</operation>
      <operation>reset*</operation>
      <operation>dump*</operation>
    </mbean>
    <!-- Diagrams and sources -->
    <mbean>
      <name>org.apache.camel:type=context,*</name>
      <operation>dump*</operation>
    </mbean>
    <mbean>
      <name>org.apache.camel:type=processors,*</name>
      <operation>dump*</operation>
      <operation>extendedInformation*</operation>
    </mbean>
    <!-- The tab Exchanges: ids and durations -->
    <mbean>
      <name>org.apache.camel:type=services,name=DefaultAsyncProcessorAwaitManager*,*</name>
      <operation>browse()</operation>
    </mbean>
    <mbean>
      <name>org.apache.camel:type=services,name=DefaultInflightRepository*,*</name>
      <operation>browse()</operation>
    </mbean>
  </allow>
  <!-- Hawtio offers a tab for each of these, which would wait for ever for a forbidden operation. -->
  <filter>
    <mbean>org.apache.camel:type=tracer,*</mbean>
    <mbean>jdk.management.jfr:*</mbean>
    <mbean>org.springframework.boot:type=Endpoint,*</mbean>
  </filter>
</restrict>
