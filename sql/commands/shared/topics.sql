-- Lists the topics of this database for the overview. The empty name stands for the consumers without a topic, which the second column lists.
SELECT topic, ARRAY(SELECT consumer FROM twinbox_retention WHERE topic = '' AND topic_name = '') AS consumers
FROM (SELECT twinbox_topics()
      UNION SELECT name FROM twinbox_tick WHERE job = 'produce'
      UNION SELECT topic_name FROM twinbox_receive_status
      UNION SELECT name FROM twinbox_pause WHERE part <> 'consume') AS known (topic)
ORDER BY topic
