import{n as t,aL as a}from"./index-Bm1hZj7J.js";let n=null;function l(e){n=e,t(`/tables${a({query:e})}`)}function r(){const e=n;return n=null,e}export{l,r as t};
