const l=e=>/^[\w.:=/@-]+$/.test(e)?e:`'${e.replaceAll("'","'\\''")}'`;export{l as q};
